package plugin

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// Flags of the shell that kubectl does not know.
const (
	certificateFlag = "certificate-secret"
	userFlag        = "sasl-user"
)

// identity says who a shell is. It holds names only: the kubelet brings what is secret to the Pod.
type identity struct {
	certificate string // a Secret
	user        string // a key of the ensemble's Secret of users
}

// check refuses an identity that the members would refuse or ignore, and says which one they take.
func (l identity) check(e *v1alpha1.ZooKeeperEnsemble, members *corev1.PodSpec) error {
	asked := &e.Spec.Authentication
	certificates := workload.WantsClientTLS(e) && e.Spec.TLS.Client.ClientCAs != nil
	users := asked.SASL != nil && asked.SASL.Kerberos == nil
	switch {
	case l.certificate != "" && !certificates:
		return fmt.Errorf("%s asks clients for no certificate: leave out --%s, or set spec.tls.client.clientCAs", e.Name, certificateFlag)
	case l.user != "" && !users:
		return fmt.Errorf("%s knows no passwords: leave out --%s, or set spec.authentication.sasl.usersSecretName", e.Name, userFlag)
	case l.certificate != "":
		return nil // wherever certificates are asked for, one suffices
	}
	access, loginSuffices := workload.AccessOf(members), slices.Contains(asked.RequireAnyOf, v1alpha1.SchemeSASL)
	needsCertificate := hasNoPlaintext(members) && workload.WantsCertificates(e)
	if !needsCertificate && (!access.Authenticated || loginSuffices && l.user != "") {
		return nil
	}
	return refusal(e.Name, certificates, users && loginSuffices && !needsCertificate)
}

// refusal names the flags by which a shell gets credentials that an ensemble takes.
func refusal(ensemble string, certificate, user bool) error {
	var ways []string
	if certificate {
		ways = append(ways, "--"+certificateFlag+" with a Secret that holds a client's tls.crt and tls.key")
	}
	if user {
		ways = append(ways, "--"+userFlag+" with one of its users")
	}
	if ways == nil {
		return errors.New(ensemble + " requires credentials that this shell cannot have, such as a ticket of Kerberos: " +
			"run zkCli.sh with yours, see docs/operations/authentication.md")
	}
	return fmt.Errorf("%s requires credentials: add %s", ensemble, strings.Join(ways, ", or "))
}

// hasNoPlaintext reports whether the Service leads to no port for plain text.
func hasNoPlaintext(members *corev1.PodSpec) bool {
	access := workload.AccessOf(members)
	return access.TLSOnly || access.Unadvertised
}

// speaksTLS reports whether a shell has to speak TLS, or has a password to protect and can.
func (l identity) speaksTLS(e *v1alpha1.ZooKeeperEnsemble, members *corev1.PodSpec) bool {
	protects := l.user != "" && workload.HasClientTLS(members) && !workload.WantsCertificates(e)
	return workload.WantsClientTLS(e) && (hasNoPlaintext(members) || l.certificate != "" || protects)
}

// shellPod is the Pod of a shell while it is put together.
type shellPod struct {
	corev1.PodSpec
	jvm []string // flags
}

// admit gives the Pod what it needs to be let in, and returns the command that opens the shell.
func (p *shellPod) admit(e *v1alpha1.ZooKeeperEnsemble, members *corev1.PodSpec, l identity) []string {
	port := v1alpha1.ClientPort
	if l.speaksTLS(e, members) {
		// The shell trusts the certificates in the members' tls.crt, whatever names they have.
		port = v1alpha1.SecurePort
		p.mount("trusted", "/trusted", corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
			SecretName: workload.CertificateSecretName(e), Items: []corev1.KeyToPath{{Key: corev1.TLSCertKey, Path: "servers.pem"}},
		}})
		p.jvm = append(p.jvm, "-Dzookeeper.client.secure=true", "-Dzookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty",
			"-Dzookeeper.ssl.trustStore.location=/trusted/servers.pem", "-Dzookeeper.ssl.hostnameVerification=false")
	}
	var command []string
	if l != (identity{}) {
		command = p.logIn(e, members, l)
	}
	p.Containers[0].Env = []corev1.EnvVar{{Name: "CLIENT_JVMFLAGS", Value: strings.Join(p.jvm, " ")}}
	return append(command, "zkCli.sh", "-server", fmt.Sprintf("%s:%d", e.Name, port))
}

// logIn mounts the credentials, and returns the command of the agent that converts them for zkCli.sh.
func (p *shellPod) logIn(e *v1alpha1.ZooKeeperEnsemble, members *corev1.PodSpec, l identity) []string {
	p.mount("agent", agentapi.ProgramDir, corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}})
	for i := range members.InitContainers {
		if c := &members.InitContainers[i]; c.Name == workload.AgentContainer {
			p.InitContainers = []corev1.Container{{
				Name: c.Name, Image: c.Image, ImagePullPolicy: c.ImagePullPolicy, Command: c.Command, SecurityContext: c.SecurityContext,
				VolumeMounts: []corev1.VolumeMount{{Name: "agent", MountPath: agentapi.ProgramDir}},
			}}
		}
	}
	p.mount("credentials", agentapi.TLSDir, corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{Medium: corev1.StorageMediumMemory}})
	command := []string{agentapi.ProgramDir + "/" + agentapi.Program, agentapi.Client}
	if l.certificate != "" {
		p.mount("certificate", agentapi.ClientTLSDir, keysOf(l.certificate, agentapi.Certificate, agentapi.PrivateKey))
		p.jvm = append(p.jvm, "-Dzookeeper.ssl.keyStore.location="+agentapi.TLSDir+"/"+agentapi.ClientPair)
		command = append(command, "--"+agentapi.FlagCertificate)
	}
	if l.user != "" {
		p.mount("password", agentapi.SASLDir, keysOf(e.Spec.Authentication.SASL.UsersSecretName, l.user))
		p.jvm = append(p.jvm, "-Djava.security.auth.login.config="+agentapi.TLSDir+"/"+agentapi.JAAS,
			"-Dzookeeper.fips-mode=false") // or it sends no password
		command = append(command, "--"+agentapi.FlagUser+"="+l.user)
	}
	return append(command, "--")
}

func (p *shellPod) mount(name, path string, source corev1.VolumeSource) {
	p.Volumes = append(p.Volumes, corev1.Volume{Name: name, VolumeSource: source})
	p.Containers[0].VolumeMounts = append(p.Containers[0].VolumeMounts, corev1.VolumeMount{Name: name, MountPath: path})
}

// keysOf is a volume with some keys of a Secret. It is optional: the agent says what is missing,
// while the kubelet would let the Pod wait without a word to the person.
func keysOf(secret string, keys ...string) corev1.VolumeSource {
	source := &corev1.SecretVolumeSource{SecretName: secret, Optional: new(true)}
	for _, key := range keys {
		source.Items = append(source.Items, corev1.KeyToPath{Key: key, Path: key})
	}
	return corev1.VolumeSource{Secret: source}
}
