namespace Lic;

/// <summary>An entry of <see cref="LicenseClient.Features"/>, with the properties of a <see cref="Seat"/>.</summary>
public sealed record LicensedFeature(
    string Feature,
    string Version,
    string? VendorData,
    string Licensee,
    string LicenseId,
    string Source,
    string? SourcePath,
    DateTimeOffset? ExpiresAt);
