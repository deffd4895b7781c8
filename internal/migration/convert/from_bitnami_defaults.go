package convert

import (
	"strings"
)

// bitnamiDefaults has the values that recent charts have had as defaults, for the settings without an equivalent.
// Alternatives are separated by "|", and lists are written as fmt prints them.
var bitnamiDefaults = map[string]string{
	"clusterDomain": "cluster.local", "usePasswordFiles": "true|false", "command": "[/scripts/setup.sh]", "enableServiceLinks": "true",
	"automountServiceAccountToken": "false", "revisionHistoryLimit": "10", "podManagementPolicy": "Parallel",
	"updateStrategy": "RollingUpdate", "updateStrategy.type": "RollingUpdate",
	"image.registry": "docker.io", "image.repository": "bitnami/zookeeper|bitnamilegacy/zookeeper", "image.debug": "false",
	"pdb.create": "true|false", "pdb.maxUnavailable": "1", "podDisruptionBudget.maxUnavailable": "1",
	"serviceAccount.create": "true|false", "serviceAccount.automountServiceAccountToken": "true|false",
	"networkPolicy.allowExternal": "true", "networkPolicy.allowExternalEgress": "true", "networkPolicy.enabled": "false",
	"tls.resourcesPreset": "nano|none",

	"containerPorts.client": "2181", "containerPorts.tls": "3181", "containerPorts.follower": "2888", "containerPorts.election": "3888",
	"containerPorts.adminServer": "8080", "containerPorts.metrics": "9141",
	"service.ports.follower": "2888", "service.ports.election": "3888", "service.followerPort": "2888", "service.electionPort": "3888",
	"service.sessionAffinity": "None", "service.publishNotReadyAddresses": "true", "service.headless.publishNotReadyAddresses": "true",

	"livenessProbe.enabled": "true", "livenessProbe.initialDelaySeconds": "30", "livenessProbe.periodSeconds": "10", "livenessProbe.timeoutSeconds": "5",
	"livenessProbe.failureThreshold": "6", "livenessProbe.successThreshold": "1", "livenessProbe.probeCommandTimeout": "2|3", "livenessProbe.useAdmin": "false",
	"readinessProbe.enabled": "true", "readinessProbe.initialDelaySeconds": "5", "readinessProbe.periodSeconds": "10", "readinessProbe.timeoutSeconds": "5",
	"readinessProbe.failureThreshold": "6", "readinessProbe.successThreshold": "1", "readinessProbe.probeCommandTimeout": "2", "readinessProbe.useAdmin": "false",

	"containerSecurityContext.enabled": "true", "containerSecurityContext.runAsUser": "1001", "containerSecurityContext.runAsGroup": "1001|0",
	"containerSecurityContext.runAsNonRoot": "true", "containerSecurityContext.privileged": "false",
	"containerSecurityContext.readOnlyRootFilesystem": "true|false", "containerSecurityContext.allowPrivilegeEscalation": "false",
	"containerSecurityContext.capabilities.drop": "[ALL]", "containerSecurityContext.seccompProfile.type": "RuntimeDefault",
}

// dropDefaults removes the remaining settings that the user has not changed, whose notes would hide the others.
func (b bitnami) dropDefaults() {
	for path, defaults := range bitnamiDefaults {
		b.dropIf(path, strings.Split(defaults, "|")...)
	}
	b.global.dropIf("security.allowInsecureImages", "false")
	b.global.dropIf("compatibility.openshift.adaptSecurityContext", "auto", "disabled")
}
