"""`flyball explain` and `flyball doctor` find causes."""
