// Package scenario defines the lab language: the scenario model, its validation, the catalogue of
// labs, and the grammar and vocabulary of log lines.
//
// The package is independent of any broker. Validation reads a broker's keys and features from a
// brokers.Driver and needs no connection.
package scenario
