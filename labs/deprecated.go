package labs

// ProbeForms lists the commonest forms of a probe.
//
// Deprecated: The errors of ParseProbe list all forms.
const ProbeForms = "FILE: SELECT key FROM table, postgres://USER@HOST/DATABASE: SELECT ..., an http:// address, exec: COMMAND, or sent"
