// Package charts holds what programs quote from the Helm chart of this directory, and tests the chart.
package charts
