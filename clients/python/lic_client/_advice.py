"""Advice on the user's network, in the words of all clients (docs/reference/activation.md, Advice in errors)."""

SIGN_IN_ADVICE = "If this network has a captive portal, sign in with a browser."


def inspection_advice(domain: str) -> str:
    cure = f"If this network has one, ask your administrator to exempt {domain} from inspection"
    return f"Hosted seats don't work through a proxy that inspects TLS. {cure}."


def stall_advice(waited_s: float) -> str:
    causes = "The server may be paused or overloaded, or the network may drop large packets. On a VPN, try a lower MTU."
    return f"The call has waited {waited_s:.0f} s. A server accepted the connection, but did not respond. {causes}"
