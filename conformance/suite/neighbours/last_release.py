"""The chart and the program of Flyball's last release."""

from suite.neighbours import Neighbour

LAST_RELEASE = Neighbour("released-flyball", needs=(Neighbour("released-chart"),))
