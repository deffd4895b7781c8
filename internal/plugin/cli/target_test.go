package cli

import (
	"strings"
	"testing"
)

func TestQualify(t *testing.T) {
	t.Parallel()
	target := Target{Ensemble: "zk", Namespace: "shop", Flags: []string{"--context=a b"}}
	// <n> marks where the namespace is added, and <c> the context.
	before, after := strings.NewReplacer("<n>", "", "<c>", ""), strings.NewReplacer("<n>", " -n shop", "<c>", " '--context=a b'")
	for _, text := range []string{
		"To undo: kubectl zk scale zk<n><c> --replicas=3",
		"See kubectl zk why zk<n><c>. Then run kubectl zk replace-member zk zk-1 -n shop<c> --cancel",
		"kubectl zk cleanup zk zk-observer-10<n><c> --repair-history",
		"kubectl delete zke zk<n><c> && kubectl delete pvc<n><c> -l a=zk",
		"kubectl annotate zkr back<n><c> --overwrite a=$(kubectl get pod POD -n shop<c> -o name)",
		"kubectl annotate<n><c> --overwrite zke zk a=1",
		"kubectl exec zk-0<n><c> -- head -n 1 file",
		"kubectl logs -n operators<c> deployment/a",
		"kubectl taint nodes a.example<c> b=c:NoExecute",
		"kubectl zk verify failed; see kubectl zk explain Stopped, kubectl zk status zk2 or kubectl zk diff",
	} {
		want := after.Replace(text)
		for _, input := range []string{before.Replace(text), want} {
			if got := target.Qualify(input); got != want {
				t.Errorf("%s\n got: %s\nwant: %s", input, got, want)
			}
		}
	}
}
