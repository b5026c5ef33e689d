using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Lic;

/// <summary>Owns the memory that the arguments of one call point to.</summary>
internal sealed unsafe class NativeCall : IDisposable
{
    private readonly List<nint> texts = [];
    private readonly List<nint> contexts = [];

    public Native.Options OptionsOf(LicenseOptions options) => new()
    {
        Size = sizeof(Native.Options),
        Vendor = Text(options.Vendor),
        VendorKeys = Text(options.VendorKeys),
        Servers = Text(options.Servers),
        User = Text(options.User),
        Host = Text(options.Host),
        Project = Text(options.Project),
        Product = Text(options.Product),
        Booking = Text(options.Booking),
        RevokedLicenses = Lines(options.RevokedLicenses),
        RevokedServerKeys = Lines(options.RevokedServerKeys),
        TimeoutMs = Native.MsOf(options.Timeout),
        Offline = options.Offline ? 1 : 0,
        LocalLicenses = options.LocalLicenses ? 1 : 0,
        Retake = options.Retake ? 1 : 0,
        Trial = Text(options.Trial),
        LicenseStore = Text(options.LicenseStore),
        Proxy = Text(options.Proxy),
    };

    public Native.Request RequestOf(SeatRequest request, CancellerHandle canceller)
    {
        ArgumentNullException.ThrowIfNull(request);
        // The library would take 0 for its default of 1.
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(request.Count);
        contexts.Add(GCHandle.ToIntPtr(GCHandle.Alloc(request)));
        return new()
        {
            Size = sizeof(Native.Request),
            Feature = Text(request.Feature),
            Version = Text(request.Version),
            ReleasedAt = Text(request.ReleasedAt?.ToString("O", CultureInfo.InvariantCulture)),
            Count = request.Count,
            CountMin = request.CountMin ?? 0,
            WaitMs = Native.MsOf(request.Wait),
            FailFast = request.FailFast ? 1 : 0,
            Display = Text(request.Display),
            ShareKey = Text(request.ShareKey),
            Canceller = canceller.DangerousGetHandle(),
            OnQueued = &Queued,
            OnChange = request.OnChange is null ? null : &Changed,
            Context = contexts[^1],
            BorrowFile = Text(request.BorrowFile),
        };
    }

    /// <summary>Hands the context of a request over to the seat that was granted for it.</summary>
    public SeatHandle HandleOf(nint seat, Native.Request request)
    {
        contexts.Remove(request.Context);
        return new SeatHandle(seat, request.Context);
    }

    /// <summary>The context for <see cref="LicensedFeature.Add"/>.</summary>
    public nint ContextOf(List<LicensedFeature> features)
    {
        contexts.Add(GCHandle.ToIntPtr(GCHandle.Alloc(features)));
        return contexts[^1];
    }

    public void Dispose()
    {
        texts.ForEach(Marshal.FreeCoTaskMem);
        contexts.ForEach(context => GCHandle.FromIntPtr(context).Free());
    }

    private nint Lines(IReadOnlyList<string> lines) => lines.Count == 0 ? 0 : Text(string.Join('\n', lines));

    private nint Text(string? text)
    {
        if (text?.Contains('\0', StringComparison.Ordinal) == true)
        {
            throw new ArgumentException("A text must not contain a zero character.");
        }
        texts.Add(Marshal.StringToCoTaskMemUTF8(text));
        return texts[^1];
    }

    private static SeatRequest RequestAt(nint context) => (SeatRequest)GCHandle.FromIntPtr(context).Target!;

    /// <summary>An exception that reached the C library would end the program.</summary>
    private static void Invoke<T>(Action<T>? callback, T argument)
    {
        try
        {
            callback?.Invoke(argument);
        }
        catch (Exception exception)
        {
            Trace.TraceError($"A callback of the license client has failed: {exception}");
        }
    }

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void Queued(nint context, int position) => Invoke(RequestAt(context).OnQueued, position);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    private static void Changed(nint context, nint seat, SeatState state) =>
        Invoke(RequestAt(context).OnChange, new SeatChange(
            state,
            Marshal.PtrToStringUTF8(Native.lic_seat_end_reason(seat)),
            Marshal.PtrToStringUTF8(Native.lic_seat_end_note(seat))));
}
