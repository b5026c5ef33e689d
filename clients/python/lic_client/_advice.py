"""Advice on the user's network, in the words of all clients (docs/reference/activation.md, Advice in errors)."""

SIGN_IN_ADVICE = "If this network wants a sign-in, as in a hotel, sign in with a browser."


def inspection_advice(domain: str) -> str:
    cure = f"if this network has one, ask your administrator to exempt {domain} from inspection"
    return f"A proxy that inspects TLS can't carry hosted seats: {cure}."


def stall_advice(waited_s: float) -> str:
    causes = "The server may be paused or overloaded, or the network drops large packets: on a VPN, try a lower MTU."
    return f"The call has waited {waited_s:.0f} s. A connection was accepted, but got no answer. {causes}"
