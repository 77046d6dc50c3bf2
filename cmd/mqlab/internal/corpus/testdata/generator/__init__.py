"""Generates small consumers from a seed. The package `model` finds the truth about each from its source alone."""
