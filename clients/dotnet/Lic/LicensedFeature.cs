using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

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
    DateTimeOffset? ExpiresAt)
{
    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    internal static unsafe void Add(nint context, Native.Feature* one) =>
        ((List<LicensedFeature>)GCHandle.FromIntPtr(context).Target!).Add(new(
            Marshal.PtrToStringUTF8(one->Name) ?? "",
            Marshal.PtrToStringUTF8(one->Version) ?? "",
            Marshal.PtrToStringUTF8(one->VendorData),
            Marshal.PtrToStringUTF8(one->Licensee) ?? "",
            Marshal.PtrToStringUTF8(one->LicenseId) ?? "",
            Marshal.PtrToStringUTF8(one->Source) ?? "",
            Marshal.PtrToStringUTF8(one->SourcePath),
            Native.TimeOf(one->ExpiresAtMs)));
}
