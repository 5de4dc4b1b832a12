"""Sphinx's settings for scripts/manual/build_manual.py."""

project = "eraft"
extensions = ["myst_parser"]
myst_heading_anchors = 4
highlight_language = "text"
# Pygments does not know Swift's key paths; it still highlights the rest of the block.
suppress_warnings = ["misc.highlighting_failure"]
# It would turn the two hyphens of an option into a dash.
smartquotes = False

html_theme = "furo"
html_title = "eraft manual"
html_static_path = ["manual.css"]
html_css_files = ["manual.css"]
html_copy_source = False
html_show_copyright = False
html_show_sphinx = False
html_use_index = False
# Excerpts are fetched, which browsers forbid for a page that is opened as a file.
html_show_search_summary = False
