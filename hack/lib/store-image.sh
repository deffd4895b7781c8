#!/usr/bin/env bash
# Builds the image of versitygw, the S3 server of the specs of archives, and loads it
# on the nodes of the cluster. Prints the image's reference.
# shellcheck source=hack/lib/lib.sh
source "$(dirname "$0")/lib.sh"

program=$("$LIB/tool.sh" versitygw)
exec "$LIB/program-image.sh" store "$program"
