package sasl

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// lastValidFile holds the credentials with which a server last started in this Pod.
const lastValidFile = "sasl-last-valid"

// Server installs the SASL credentials of a server.
type Server struct {
	// Mounted is the mount of the Secret. Installed is an in-memory directory that outlasts the container.
	Mounted, Installed string
	// Principal and Host select the Kerberos key. Without a principal, the Secret holds users.
	Principal, Host string
}

// Credentials are the validated files of a mount.
type Credentials struct {
	Files map[string][]byte
	// Problem is why some or all logins fail.
	Problem error
	// Usable means that some logins can succeed.
	Usable bool
}

// Read returns the credentials that are mounted now.
func (s Server) Read() Credentials { return s.validate(Read(s.Mounted)) }

func (s Server) validate(files map[string][]byte) Credentials {
	c := Credentials{Files: files}
	switch {
	case s.Principal != "":
		c.Problem = agentapi.CheckKeytab(files[agentapi.Keytab], s.Principal, s.Host)
		c.Usable = c.Problem == nil
	case len(files) == 0:
		c.Problem = errors.New("the users Secret is missing or empty")
	default:
		_, c.Problem = Users(files)
		for user, password := range files {
			c.Usable = c.Usable || agentapi.CheckUser(user, string(password)) == nil
		}
	}
	return c
}

// Install writes the JAAS file for the mounted credentials or, if they are invalid, for the last valid ones.
func (s Server) Install() (Credentials, error) {
	c := s.Read()
	if c.Problem == nil {
		if err := s.save(c); err != nil {
			return c, err
		}
	} else if last := s.lastValid(); last.Problem == nil {
		c = last
	}
	if s.Principal == "" {
		config, _ := Users(c.Files) // the error is c.Problem
		return c, s.write(agentapi.JAAS, []byte(config))
	}
	// Java rereads a keytab that changes, so the mounted one would break all members when its Secret is deleted.
	return c, errors.Join(s.write(agentapi.Keytab, c.Files[agentapi.Keytab]),
		s.write(agentapi.JAAS, []byte(Kerberos(s.Installed, s.Principal, s.Host))))
}

func (s Server) save(c Credentials) error {
	content, err := json.Marshal(c.Files)
	if err != nil {
		return err
	}
	return s.write(lastValidFile, content)
}

func (s Server) lastValid() Credentials {
	var files map[string][]byte
	if content, err := os.ReadFile(filepath.Join(s.Installed, lastValidFile)); err != nil || json.Unmarshal(content, &files) != nil {
		return s.validate(nil)
	}
	return s.validate(files)
}

func (s Server) write(name string, content []byte) error {
	return os.WriteFile(filepath.Join(s.Installed, name), content, 0o600)
}
