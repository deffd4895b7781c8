package agent

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/archive/link"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// archivePort is where the archiver and a restore are answered. A base, transactions and a
// person's backup each have a turn of their own, so none waits for another.
type archivePort struct {
	open    bool
	address string
	basing  sync.Mutex // held while a base is sent
	tailing sync.Mutex // held while transactions are sent
	tail    zkfiles.Tail
}

func (a *archivePort) addFlags(flags *flag.FlagSet) {
	flags.BoolVar(&a.open, agentapi.FlagArchive, false, "answer the archiver, and take a backup from a restore")
	flags.StringVar(&a.address, "archive-listen", fmt.Sprintf(":%d", agentapi.ArchivePort), "address for these")
}

// serveArchive answers whoever has the digest of the super user, until the process ends.
func (s *settings) serveArchive(ctx context.Context, state func() agentapi.State) error {
	if !s.archive.open {
		return nil
	}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+agentapi.TransactionsPath, s.sendTransactions)
	mux.HandleFunc("GET "+agentapi.BackupPath, alone(&s.archive.basing, s.sendBase))
	mux.HandleFunc("PUT "+agentapi.BackupPath, alone(&s.moving, s.receiveBackup))
	mux.HandleFunc("GET "+agentapi.DataPath, func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, string(s.data(state()))) // whoever asked is gone if this fails
	})
	return listen(ctx, s.archive.address, &http.Server{
		Handler: mux, ReadHeaderTimeout: headTimeout, TLSConfig: link.AgentTLS(s.superuserDigest),
		ErrorLog: log.New(io.Discard, "", 0), // a stranger's handshakes must not fill the log
	})
}

// data tells whether the member takes a backup.
func (s *settings) data(state agentapi.State) agentapi.Data {
	switch {
	case s.volumes.awaitsBackup():
		return agentapi.DataAwaited
	case state.Phase == agentapi.Running && !state.Blank:
		return agentapi.DataPresent
	default:
		return agentapi.DataUndecided
	}
}

// modeTimeout is how long the server may take to say whether it leads.
const modeTimeout = 5 * time.Second

// asLeader returns what the server tells, or answers that it does not lead.
func (s *settings) asLeader(w http.ResponseWriter, r *http.Request) (upTo zkfiles.Zxid, version string, leads bool) {
	ctx, cancel := context.WithTimeout(r.Context(), modeTimeout)
	defer cancel()
	upTo, version, err := s.leads(ctx)
	if err != nil {
		http.Error(w, err.Error(), http.StatusMisdirectedRequest)
	}
	return upTo, version, err == nil
}

// sendBase sends a backup of what is committed, and no other kind. A member that does not lead
// says so before it would commit anything.
func (s *settings) sendBase(w http.ResponseWriter, r *http.Request) {
	if _, version, leads := s.asLeader(w, r); leads {
		plain := r.Clone(r.Context())
		plain.URL.RawQuery = url.Values{agentapi.BackupVersion: {version}}.Encode()
		s.saveBackup(w, plain)
	}
}

// tailTimeout is how long the reader of transactions may keep others waiting.
const tailTimeout = 20 * time.Second

// sendTransactions sends what was committed after a zxid. It opens no session: what a leader tells
// is committed even if it has been deposed since, and it finds that out within seconds.
func (s *settings) sendTransactions(w http.ResponseWriter, r *http.Request) {
	wanted, err := parseWanted(r.URL.Query())
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	var leads bool
	if wanted.UpTo, _, leads = s.asLeader(w, r); !leads {
		return
	}
	if wanted.UpTo < wanted.After {
		http.Error(w, fmt.Sprintf("the leader is at %s, before %s", wanted.UpTo, wanted.After), http.StatusRequestedRangeNotSatisfiable)
		return
	}
	s.archive.tailing.Lock()
	defer s.archive.tailing.Unlock()
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(tailTimeout)) // fails only with the connection
	w.Header().Set(agentapi.TransactionsCommitted, wanted.UpTo.String())
	w.Header().Set("Content-Type", "application/octet-stream")
	data, logs := s.Files()
	switch err := s.archive.tail.Copy(w, data, logs, wanted); {
	case errors.Is(err, zkfiles.ErrGap):
		http.Error(w, err.Error(), http.StatusGone)
	case errors.Is(err, zkfiles.ErrOtherHistory):
		http.Error(w, err.Error(), http.StatusConflict)
	case err != nil:
		logf("transactions for the archive were cut off: %v", err)
		panic(http.ErrAbortHandler)
	}
}

func parseWanted(query url.Values) (wanted zkfiles.Wanted, err error) {
	wanted.Bytes = agentapi.TransactionsLimit
	if wanted.After, err = zkfiles.ParseZxid(query.Get(agentapi.TransactionsAfter)); err != nil {
		return wanted, err
	}
	if text := query.Get(agentapi.TransactionsTime); text != "" {
		wanted.Time, err = time.Parse(time.RFC3339, text)
	}
	return wanted, err
}
