// Package config implements the offline configuration commands: lint, convert and explain.
package config
