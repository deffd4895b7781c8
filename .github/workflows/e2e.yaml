# Runs every shard of e2e/shards.txt on its own runner, and make chaos on another.
name: End-to-end

on:
  schedule:
    - cron: "41 2 * * *"
  workflow_dispatch:
    inputs:
      exhaustive:
        description: Run the long searches in full, as a release requires
        type: boolean

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      shards: ${{ steps.list.outputs.shards }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: 1.26.x
          cache: false
      - id: list
        shell: bash # sets pipefail
        run: hack/e2e.sh --list | jq --raw-input --null-input --raw-output '"shards=\([inputs])"' >>"$GITHUB_OUTPUT"

  shard:
    needs: list
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(needs.list.outputs.shards) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0 # the upgrade tests build earlier commits
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: 1.26.x # not go.mod, which names the oldest patch release
          check-latest: true
          cache-dependency-path: "**/*.sum"
      - name: Make room on the disk
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - name: Let the tests create user namespaces
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - if: startsWith(matrix.shard, 'real-servers')
        run: sudo apt-get update && sudo DEBIAN_FRONTEND=noninteractive apt-get install -y krb5-kdc krb5-admin-server
      - run: echo "$CONDA/condabin" >>"$GITHUB_PATH" # for SeaweedFS and PostgreSQL
      - run: |
          case $SHARD in
            election-crashes* | real-servers*) # their tests mount volumes and create namespaces
              mkdir -p artifacts
              trap 'sudo chown -R "$USER" artifacts' EXIT
              sudo env "PATH=$PATH" "SHARD=$SHARD" "ZK_TEST_SEED=$ZK_TEST_SEED" "ZK_TEST_EXHAUSTIVE=$ZK_TEST_EXHAUSTIVE" make e2e ;;
            *) make e2e ;;
          esac
        env:
          SHARD: ${{ matrix.shard }}
          ZK_TEST_SEED: ${{ github.run_number }} # consecutive seeds cover all cases
          ZK_TEST_EXHAUSTIVE: ${{ (inputs.exhaustive && '1') || '0' }}
          CLUSTER_WAY: published # kind's node image and the official ZooKeeper images
      - if: failure()
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: artifacts-${{ matrix.shard }}
          path: artifacts
          if-no-files-found: ignore

  chaos:
    runs-on: ubuntu-24.04
    timeout-minutes: 330
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e # v7.0.0
        with:
          go-version: 1.26.x
          check-latest: true
          cache-dependency-path: "**/*.sum"
      - name: Make room on the disk
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      - run: make chaos
        env:
          CLUSTER_WAY: published
      - if: always() && hashFiles('artifacts/chaos/table.md') != ''
        run: cat artifacts/chaos/table.md >>"$GITHUB_STEP_SUMMARY"
      - if: failure()
        uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with:
          name: artifacts-chaos
          path: artifacts
          if-no-files-found: ignore
