# A patch for the provisioner's ConfigMap. Where volumes.sh serves the parent folder, the helper Pod
# passes the request to it, and so needs no privileges. kind's published helper image may lack sleep.
data:
  setup: |
    #!/bin/sh
    set -eu
    [ -p "${VOL_DIR%/*}/requests" ] || exec mkdir -m 0777 -p "$VOL_DIR"
    echo "create $VOL_DIR $VOL_SIZE_BYTES" >"${VOL_DIR%/*}/requests"
    until [ -e "$VOL_DIR.img" ]; do sleep 0.1 2>/dev/null || true; done
  teardown: |
    #!/bin/sh
    set -eu
    [ -e "$VOL_DIR.img" ] || exec rm -rf "$VOL_DIR"
    echo "delete $VOL_DIR" >"${VOL_DIR%/*}/requests"
    while [ -e "$VOL_DIR.img" ]; do sleep 0.1 2>/dev/null || true; done
