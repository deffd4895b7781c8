# The programs, the plugin's archives and krew manifest, and the SBOMs.
# hack/release.sh runs this and adds what goreleaser does not make.
version: 2
project_name: zookeeper-operator

env:
  - CGO_ENABLED=0
  # The builder's own settings would change the bytes.
  - GOFLAGS=-mod=readonly
  - GOWORK=off

builds:
  # No version is given to the linker: Go takes it from the tag.
  - &program
    id: zookeeper-operator
    binary: zookeeper-operator
    main: ./cmd/zookeeper-operator
    goos: [linux]
    goarch: [amd64, arm64]
    flags: [-trimpath, -buildvcs=true]
    ldflags: [-s -w]
    mod_timestamp: "{{ .CommitTimestamp }}"
  - <<: *program
    id: zookeeper-agent
    binary: zookeeper-agent
    main: ./cmd/zookeeper-agent
  - <<: *program
    id: zookeeper-archiver
    binary: zookeeper-archiver
    main: ./cmd/zookeeper-archiver
  - <<: *program
    id: kubectl-zk
    binary: kubectl-zk
    main: ./cmd/kubectl-zk
    goos: [linux, darwin, windows]

archives:
  - ids: [kubectl-zk]
    name_template: "kubectl-zk_{{ .Version }}_{{ .Os }}_{{ .Arch }}"
    formats: [tar.gz]
    format_overrides:
      - goos: windows
        formats: [zip]
    builds_info: &executable
      owner: root
      group: root
      mode: 0o755
      mtime: "{{ .CommitDate }}"
    files:
      - src: LICENSE
        info:
          <<: *executable
          mode: 0o644
      - src: 'hack/release/kubectl_complete-zk{{ if eq .Os "windows" }}.cmd{{ end }}'
        strip_parent: true
        info: *executable

sboms:
  - artifacts: binary
    documents: ['{{ trimsuffix .Binary ".exe" }}_{{ .Version }}_{{ .Os }}_{{ .Arch }}.cdx.json']
    cmd: cyclonedx-gomod
    args: [bin, -json, -std, -noserial, -notimestamp, -output, $document, $artifact]
    env: ["GOOS={{ .Os }}", "GOARCH={{ .Arch }}"]

krews:
  - name: zk
    homepage: https://github.com/zkensemble/zookeeper-operator
    url_template: "https://github.com/zkensemble/zookeeper-operator/releases/download/{{ .Tag }}/{{ .ArtifactName }}"
    short_description: Inspect and manage ZooKeeper ensembles
    description: |
      Inspects and manages the ensembles of the ZooKeeper operator, and previews
      changes. Checks zoo.cfg and reads snapshots and transaction logs offline.
    caveats: |
      For completion, link kubectl-zk as kubectl_complete-zk into your PATH.
    # Without the name of an index no manifest is written. Nothing is sent there.
    repository: {owner: kubernetes-sigs, name: krew-index}
    skip_upload: true

# The checksums have to cover the image and the chart too, which come later.
checksum:
  disable: true

changelog:
  disable: true
