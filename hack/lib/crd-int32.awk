# Gives each int32 of a CRD the bounds that it lacks. Kubernetes 1.34 ignores the format, and would
# store a number that the operator cannot decode. controller-gen sorts the keys, so "type" follows the bounds.
/^ +format: int32$/ { int32 = 1; maximum = minimum = 0 }
/^ +maximum: / { maximum = 1 }
/^ +minimum: / { minimum = 1 }
int32 && /^ +type: integer$/ {
  indent = substr($0, 1, index($0, "type") - 1)
  if (!maximum) print indent "maximum: 2147483647"
  if (!minimum) print indent "minimum: -2147483648"
  int32 = 0
}
{ print }
