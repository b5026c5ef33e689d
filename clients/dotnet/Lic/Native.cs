using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

[assembly: DefaultDllImportSearchPaths(Lic.Native.SearchPath)]
[assembly: DisableRuntimeMarshalling]

namespace Lic;

/// <summary>The structs and functions of lic.h, which documents them.</summary>
internal static unsafe partial class Native
{
    internal const DllImportSearchPath SearchPath =
        DllImportSearchPath.AssemblyDirectory | DllImportSearchPath.SafeDirectories;

    private const string Library = "lic";

    static Native()
    {
        if (AssemblyLoadContext.GetLoadContext(typeof(Native).Assembly) is { } context)
        {
            context.ResolvingUnmanagedDll += LoadByBuiltName;
        }
    }

    /// <summary>The runtime looks for lic.dll and liblic.so, but a vendor may ship the names of the C build.</summary>
    private static nint LoadByBuiltName(Assembly assembly, string name)
    {
        var file = OperatingSystem.IsWindows() ? "liblic.dll" : "liblic.so.0";
        return name == Library && NativeLibrary.TryLoad(file, assembly, SearchPath, out var library) ? library : 0;
    }

    internal struct Error
    {
        public LicenseErrorKind Status;
        public fixed byte Code[64];
        public fixed byte Reason[64];
        public fixed byte Message[1024];
        public fixed byte Details[4096];
    }

    internal struct Options
    {
        public nint Size, Vendor, VendorKeys, Servers, User, Host, Project, Product, Booking;
        public nint RevokedLicenses, RevokedServerKeys;
        public int TimeoutMs, Offline, LocalLicenses, Retake;
        public nint Trial, LicenseStore, Proxy;
    }

    [StructLayout(LayoutKind.Sequential)]
    internal struct Feature
    {
        public nint Size, Name, Version, VendorData, Licensee, LicenseId, Source, SourcePath;
        public long ExpiresAtMs;
    }

    internal const int HostIdSize = 256;

    internal struct Request
    {
        public nint Size, Feature, Version, ReleasedAt;
        public int Count, CountMin, WaitMs, FailFast;
        public nint Display, ShareKey, Canceller;
        public delegate* unmanaged[Cdecl]<nint, int, void> OnQueued;
        public delegate* unmanaged[Cdecl]<nint, nint, SeatState, void> OnChange;
        public nint Context, BorrowFile;
        public long BorrowMs, BorrowUntilMs;
    }

    internal struct Consumption
    {
        public nint Size;
        public long Count, Left, ResetsAtMs;
    }

    [LibraryImport(Library)]
    internal static partial int lic_open(Options* options, out ClientHandle client, Error* error);

    [LibraryImport(Library)]
    internal static partial void lic_close(nint client);

    [LibraryImport(Library)]
    internal static partial int lic_checkout(ClientHandle client, Request* request, nint* seat, Error* error);

    [LibraryImport(Library)]
    internal static partial int lic_checkout_all(
        ClientHandle client, Request* requests, nint count, nint* seats, Error* error);

    [LibraryImport(Library)]
    internal static partial int lic_consume(ClientHandle client, Request* request, Consumption* used, Error* error);

    [LibraryImport(Library)]
    internal static partial int lic_borrow(ClientHandle client, Request* request, nint* seat, Error* error);

    [LibraryImport(Library)]
    internal static partial int lic_open_borrow(ClientHandle client, Request* request, nint* seat, Error* error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int lic_return_borrow(ClientHandle client, string file, Error* error);

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    internal static partial int lic_present_borrow(ClientHandle client, string file, Error* error);

    [LibraryImport(Library)]
    internal static partial CancellerHandle lic_canceller_new(ClientHandle client);

    [LibraryImport(Library)]
    internal static partial void lic_cancel(CancellerHandle canceller);

    [LibraryImport(Library)]
    internal static partial void lic_canceller_free(nint canceller);

    [LibraryImport(Library)]
    internal static partial void lic_checkin(nint seat);

    [LibraryImport(Library)]
    internal static partial void lic_checkin_nowait(nint seat, delegate* unmanaged[Cdecl]<nint, void> onFreed);

    [LibraryImport(Library)]
    internal static partial SeatState lic_seat_state(SeatHandle seat);

    [LibraryImport(Library)]
    internal static partial void lic_seat_active(SeatHandle seat);

    // The following take a pointer: they are called only while the seat can't be checked in.

    [LibraryImport(Library)]
    internal static partial int lic_seat_count(nint seat);

    [LibraryImport(Library)]
    internal static partial nint lic_seat_id(nint seat);

    [LibraryImport(Library)]
    internal static partial nint lic_seat_feature(nint seat);

    [LibraryImport(Library)]
    internal static partial nint lic_seat_version(nint seat);

    [LibraryImport(Library)]
    internal static partial nint lic_seat_licensee(nint seat);

    [LibraryImport(Library)]
    internal static partial nint lic_seat_license_id(nint seat);

    [LibraryImport(Library)]
    internal static partial nint lic_seat_vendor_data(nint seat);

    [LibraryImport(Library)]
    internal static partial nint lic_seat_source(nint seat);

    [LibraryImport(Library)]
    internal static partial nint lic_seat_source_path(nint seat);

    [LibraryImport(Library)]
    internal static partial int lic_host_id(sbyte* id, Error* error);

    [LibraryImport(Library)]
    internal static partial int lic_list_features(
        ClientHandle client, delegate* unmanaged[Cdecl]<nint, Feature*, void> onFeature, nint context, Error* error);

    [LibraryImport(Library)]
    internal static partial long lic_seat_expires_at_ms(nint seat);

    [LibraryImport(Library)]
    internal static partial int lic_seat_in_grace(nint seat);

    [LibraryImport(Library)]
    internal static partial int lic_seat_overdraft(nint seat);

    [LibraryImport(Library)]
    internal static partial long lic_seat_borrowed_until_ms(nint seat);

    [LibraryImport(Library)]
    internal static partial long lic_seat_borrow_left_ms(nint seat);

    [LibraryImport(Library)]
    internal static partial long lic_seat_clock_ahead_ms(nint seat);

    [LibraryImport(Library)]
    internal static partial nint lic_seat_end_reason(nint seat);

    [LibraryImport(Library)]
    internal static partial nint lic_seat_end_note(nint seat);

    /// <summary>A point in time of the library, for which 0 means none.</summary>
    internal static DateTimeOffset? TimeOf(long ms) => ms == 0
        ? null
        : DateTimeOffset.FromUnixTimeMilliseconds(Math.Min(ms, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()));

    /// <summary>A duration beyond 32 bits must stay out of range, so that the library refuses it.</summary>
    internal static int MsOf(TimeSpan duration) => (int)Math.Clamp(duration.TotalMilliseconds, -1, int.MaxValue);

    /// <summary>Throws the error of a call that has failed.</summary>
    internal static void Check(int status, Error* error, CancellationToken cancellation = default)
    {
        if (status == 0)
        {
            return;
        }
        if (error->Status == LicenseErrorKind.Cancelled)
        {
            cancellation.ThrowIfCancellationRequested();
        }
        static string Text(byte* text) => Marshal.PtrToStringUTF8((nint)text) ?? "";
        throw new LicenseException(Text(error->Message))
        {
            Kind = error->Status,
            Code = Text(error->Code),
            Reason = Text(error->Reason),
            Details = Text(error->Details),
        };
    }
}
