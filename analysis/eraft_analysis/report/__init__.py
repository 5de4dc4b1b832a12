"""A report: one page of HTML on a run, on several, or on a sweep, with no external files."""
