"""What the cases scale."""
