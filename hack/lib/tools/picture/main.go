// Command picture draws the graphs of the dashboard as a PNG, from the results that the metrics specs got
// from Prometheus. It needs no Grafana.
//
//	picture DASHBOARD RESULTS > dashboard.png
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/plotutil"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
)

const (
	columns = 4
	gap     = 6 // seconds between two samples from which on a line is broken
)

type panel struct {
	Type, Title string
	Targets     []struct{ Expr, LegendFormat string }
	FieldConfig struct {
		Defaults struct {
			Unit     string
			Mappings []struct {
				Options map[int]struct{ Text string }
			}
		}
	}
}

type series struct {
	Metric map[string]string
	Values [][2]json.Number // time and value
}

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "picture:", err)
		os.Exit(1)
	}
}

func run(files []string) error {
	if len(files) != 2 {
		return errors.New("name the dashboard of the chart, and the dashboard.json of an e2e run")
	}
	var dashboard struct{ Panels []panel }
	var results map[string][]series
	if err := errors.Join(read(files[0], &dashboard), read(files[1], &results)); err != nil {
		return err
	}
	plot.DefaultFont.Variant = "Sans"
	panels := slices.DeleteFunc(dashboard.Panels, func(p panel) bool { return p.Type == "row" || p.Type == "stat" })
	tiles := draw.Tiles{Cols: columns, Rows: (len(panels) + columns - 1) / columns, PadX: 16, PadY: 16, PadTop: 8, PadLeft: 8, PadRight: 8}
	image := vgimg.New(300*columns, 170*vg.Length(tiles.Rows))
	for i, p := range panels {
		p.graph(results).Draw(tiles.At(draw.New(image), i%columns, i/columns))
	}
	_, err := vgimg.PngCanvas{Canvas: image}.WriteTo(os.Stdout)
	return err
}

func read(file string, into any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

func (p panel) graph(results map[string][]series) *plot.Plot {
	g, lines := plot.New(), 0
	g.Title.Text = p.Title
	g.Y.Label.Text = map[string]string{"s": "seconds", "bytes": "bytes", "reqps": "per second"}[p.FieldConfig.Defaults.Unit]
	g.X.Tick.Marker = plot.TimeTicks{Format: "15:04:05"}
	g.Legend.Top, g.Legend.TextStyle.Font.Size = true, 7
	for _, target := range p.Targets {
		for _, s := range results[target.Expr] {
			style := draw.LineStyle{Color: plotutil.DarkColors[lines%len(plotutil.DarkColors)], Width: 1.2}
			lines++
			for _, points := range s.stretches() {
				g.Add(&plotter.Line{XYs: points, LineStyle: style})
			}
			g.Legend.Add(s.name(target.LegendFormat), &plotter.Line{LineStyle: style})
		}
	}
	for _, mapping := range p.FieldConfig.Defaults.Mappings {
		var texts []string
		for _, value := range slices.Sorted(maps.Keys(mapping.Options)) {
			texts = append(texts, mapping.Options[value].Text)
		}
		g.NominalY(texts...)
	}
	g.Y.Min = 0
	if g.Y.Max == 0 {
		g.Y.Max = 1
	}
	g.X.Max += (g.X.Max - g.X.Min) / 2 // room for the legend
	return g
}

// name fills the labels of a series into a legend.
func (s series) name(legend string) string {
	for label, value := range s.Metric {
		legend = strings.ReplaceAll(legend, "{{"+label+"}}", value)
	}
	return legend
}

// stretches are the parts of a series in which no sample is missing.
func (s series) stretches() (all []plotter.XYs) {
	last := 0.0
	for _, sample := range s.Values {
		x, _ := strconv.ParseFloat(sample[0].String(), 64) // the decoder has checked both
		y, _ := strconv.ParseFloat(sample[1].String(), 64)
		if x-last > gap {
			all = append(all, nil)
		}
		all[len(all)-1], last = append(all[len(all)-1], plotter.XY{X: x, Y: y}), x
	}
	return all
}
