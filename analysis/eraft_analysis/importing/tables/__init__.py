"""Reads tables in any ordinary form, and knows nothing of what their rows mean.

`Table` gives the cells, and `quantities` the numbers and times in them. What a form leaves open is an `AmbiguityError`.
"""
