namespace Lic;

/// <summary>Whether a client can ask for seats.</summary>
public enum HealthState
{
    /// <summary>It is looking for its first leader, for at most 10 s.</summary>
    Connecting,
    /// <summary>It is connected to the leader, or has a usable license without servers.</summary>
    Available,
    /// <summary>It lost the leader less than 10 s ago, as in a failover. Calls wait for the next leader.</summary>
    Reconnecting,
    /// <summary>It has had no leader for 10 s, or no source can be used.</summary>
    Unavailable,
    /// <summary>It was disposed of.</summary>
    Closed,
}

/// <summary>The result of <see cref="LicenseClient.Health"/>.</summary>
/// <param name="State">The state at the time of the call.</param>
/// <param name="Server">The leader's name, if the client has one.</param>
/// <param name="Error">What a checkout would throw, if the state is <see cref="HealthState.Unavailable"/>.</param>
public sealed record Health(HealthState State, string? Server, LicenseException? Error)
{
    /// <summary>Whether a readiness probe should pass.</summary>
    public bool IsReady => State is HealthState.Available or HealthState.Reconnecting;
}
