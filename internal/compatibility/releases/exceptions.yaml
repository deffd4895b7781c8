# Deliberate differences from the baseline, which is the last commit in releases.txt. Empty this list when
# you add a release. Each reason says what users gain, or why they cannot notice. If they must act, the
# changelog has the step.
#
# - gate: crd, values or names
#   reason: ...
#   differences: the lines that the gate prints; a final * matches the rest of a line

- gate: values
  reason: The value still works, and the CRD supplies the same default. With the chart's default, helm upgrade failed after kubectl scale.
  differences:
    - 'zookeeper.spec.replicas: removed'
