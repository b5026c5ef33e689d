using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Lic;

/// <summary>
/// The functions that the C library calls. Their context is a number that is never reused, so a call that comes after
/// a checkin finds no target and does nothing.
/// </summary>
internal static unsafe class Callbacks
{
    // A function pointer does not keep its delegate from the garbage collector. These fields do.
    private static readonly QueuedFunction Queued = ReportPosition;
    private static readonly ChangeFunction Change = ReportChange;
    private static readonly FeatureFunction Feature = AddFeature;
    private static readonly ActivationFunction Activated = AddActivation;
    private static readonly PostFunction Post = HttpPost.Run;
    private static readonly ProxyFunction FindProxy = SystemProxy.Find;

    private static readonly ConcurrentDictionary<nint, object> Targets = new();
    private static long lastContext;

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate void QueuedFunction(nint context, int position);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate void ChangeFunction(nint context, nint seat, SeatState state);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate void FeatureFunction(nint context, Native.Feature* feature);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate void ActivationFunction(nint context, Native.Activation* activation);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate int PostFunction(nint context, Native.Post* post);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate void ProxyFunction(nint url, nint proxy);

    public static nint OnQueued { get; } = Marshal.GetFunctionPointerForDelegate(Queued);

    public static nint OnChange { get; } = Marshal.GetFunctionPointerForDelegate(Change);

    public static nint OnFeature { get; } = Marshal.GetFunctionPointerForDelegate(Feature);

    public static nint OnActivation { get; } = Marshal.GetFunctionPointerForDelegate(Activated);

    public static nint OnPost { get; } = Marshal.GetFunctionPointerForDelegate(Post);

    public static nint OnFindProxy { get; } = Marshal.GetFunctionPointerForDelegate(FindProxy);

    /// <summary>Returns a context for a request, or for a list of features or activations.</summary>
    public static nint Register(object target)
    {
        var context = (nint)Interlocked.Increment(ref lastContext);
        Targets[context] = target;
        return context;
    }

    public static void Unregister(nint context) => Targets.TryRemove(context, out _);

    private static void ReportPosition(nint context, int position) =>
        Invoke<SeatRequest>(context, request => request.OnQueued?.Invoke(position));

    private static void ReportChange(nint context, nint seat, SeatState state) =>
        Invoke<SeatRequest>(context, request => request.OnChange?.Invoke(new(
            state,
            Native.TextAt(Native.lic_seat_end_reason(seat)),
            Native.TextAt(Native.lic_seat_end_note(seat)))));

    private static void AddFeature(nint context, Native.Feature* feature) =>
        Invoke<List<LicensedFeature>>(context, features => features.Add(new(
            Native.TextAt(feature->Name) ?? "",
            Native.TextAt(feature->Version) ?? "",
            Native.TextAt(feature->VendorData),
            Native.TextAt(feature->Licensee) ?? "",
            Native.TextAt(feature->LicenseId) ?? "",
            Native.TextAt(feature->Source) ?? "",
            Native.TextAt(feature->SourcePath),
            Native.TimeOf(feature->ExpiresAtMs))));

    private static void AddActivation(nint context, Native.Activation* activation) =>
        Invoke<List<Activation>>(context, activations => activations.Add(new(
            Native.TextAt(activation->LicenseId) ?? "",
            Native.TextAt(activation->Licensee) ?? "",
            Native.TimeOf(activation->PaidUntilMs),
            Native.TimeOf(activation->FileEndsAtMs),
            activation->IsRunningOut != 0,
            Native.TextAt(activation->Problem))
        {
            IsHosted = activation->IsHosted != 0,
        }));

    /// <summary>An exception that reached the C library would end the program.</summary>
    private static void Invoke<T>(nint context, Action<T> callback)
    {
        Unloading.EnterCallback();
        try
        {
            if (Targets.TryGetValue(context, out var target))
            {
                callback((T)target);
            }
        }
        catch (Exception exception)
        {
            Trace.TraceError($"A license client callback failed: {exception}");
        }
        finally
        {
            Unloading.LeaveCallback();
        }
    }
}
