apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - crds.yaml
  - install.yaml
namespace: zookeeper-operator-system
images:
  - name: ghcr.io/zkensemble/zookeeper-operator
    newName: ghcr.io/zkensemble/zookeeper-operator
# The members get their agent from the same image, which a flag names. "images" does not look into flags.
replacements:
  - source:
      kind: Deployment
      fieldPath: spec.template.spec.containers.[name=operator].image
    targets:
      - select:
          kind: Deployment
        fieldPaths:
          - spec.template.spec.containers.[name=operator].args.0
        options:
          delimiter: "="
          index: 1
