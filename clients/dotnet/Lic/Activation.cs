namespace Lic;

/// <summary>What a license key has given this machine.</summary>
/// <param name="LicenseId">The id of its license, which stays the same after each refresh.</param>
/// <param name="Licensee">The customer.</param>
/// <param name="PaidUntil">The end of what was paid for, without grace. Null if it is permanent.</param>
/// <param name="FileEndsAt">When the license file stops working unless it is refreshed. Null if never.</param>
/// <param name="IsRunningOut">The file ends soon, and before the paid end: ask the user to go online.</param>
/// <param name="Problem">The error code of this user's last refresh, if that has failed.</param>
public sealed record Activation(
    string LicenseId,
    string Licensee,
    DateTimeOffset? PaidUntil,
    DateTimeOffset? FileEndsAt,
    bool IsRunningOut,
    string? Problem)
{
    /// <summary>The key is for seats on a server that the vendor hosts.</summary>
    public bool IsHosted { get; init; }
}
