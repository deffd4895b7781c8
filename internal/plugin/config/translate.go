package config

import (
	"bytes"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/input"
)

// Translate returns the ensemble with the given name that a zoo.cfg describes, and one note for each setting
// that it does not carry over unchanged. dynamic is the dynamic configuration file or the content of
// /zookeeper/config, and empty if there is none. spec.version is the newest tested version, or
// sourceVersion if that is newer and supported.
func Translate(name, sourceVersion string, cfg, dynamic []byte) (*v1alpha1.ZooKeeperEnsemble, []string, error) {
	static, err := input.Decode("zoo.cfg", cfg)
	if err != nil {
		return nil, nil, err
	}
	var members input.File
	if len(bytes.TrimSpace(dynamic)) > 0 {
		if members, err = input.Decode("the dynamic configuration", dynamic); err != nil {
			return nil, nil, err
		}
	}
	t := newTranslation(name, newestVersion)
	if isOlder(newestVersion, sourceVersion) && supportedVersion.MatchString(sourceVersion) {
		t.ensemble.Spec.Version = sourceVersion
	}
	if err := t.readZooCfg(static, members); err != nil {
		return nil, nil, err
	}
	if err := t.finish(); err != nil {
		return nil, nil, err
	}
	notes := make([]string, 0, len(t.notes))
	for _, n := range t.notes {
		notes = append(notes, n.key+": "+n.text)
	}
	return t.ensemble, notes, nil
}
