"""What the commands of Bench share: clusters and peers on this machine, their traffic, and plots."""
