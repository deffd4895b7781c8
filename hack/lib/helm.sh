#!/usr/bin/env bash
# Prints the path of the Helm that installs the operator on the test cluster: the conda-forge binary if
# available, otherwise the source build. Chart tests always use the source build ("tool.sh helm").
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"

published=$("$LIB/published.sh" helm)
[[ -n $published ]] || exec "$LIB/tool.sh" helm
echo "$published/helm"
