package lint

import (
	"testing"

	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
)

func TestCatalogueDefinesAllParsedKeys(t *testing.T) {
	for name := range explicitKeys {
		switch definition, known := catalogue.Lookup(name); {
		case !known:
			t.Errorf("the reader knows %s, the catalogue does not", name)
		case definition.Source != catalogue.ZooCfg:
			t.Errorf("%s is parsed from zoo.cfg, but has the source %s", name, definition.Source)
		}
	}
}
