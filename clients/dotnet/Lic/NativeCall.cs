using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;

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
        Activation = Text(options.Activation),
        ActivationProxy = Text(options.ActivationProxy),
        Post = options.Activation is null ? 0 : Callbacks.OnPost,
        FindProxy = options.Activation is null ? 0 : Callbacks.OnFindProxy,
    };

    public Native.Request RequestOf(SeatRequest request, CancellerHandle canceller)
    {
        _ = request ?? throw new ArgumentNullException(nameof(request));
        // The library would take 0 for its default of 1.
        if (request.Count < 1)
        {
            throw new ArgumentOutOfRangeException(nameof(request), request.Count, "The count must be at least 1.");
        }
        return new()
        {
            Size = sizeof(Native.Request),
            Feature = Text(request.Feature),
            Version = Text(request.Version),
            ReleasedAt = Text(request.ReleasedAt?.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)),
            Count = request.Count,
            CountMin = request.CountMin ?? 0,
            WaitMs = Native.MsOf(request.Wait),
            FailFast = request.FailFast ? 1 : 0,
            Display = Text(request.Display),
            ShareKey = Text(request.ShareKey),
            Canceller = canceller.DangerousGetHandle(),
            OnQueued = Callbacks.OnQueued,
            OnChange = request.OnChange is null ? 0 : Callbacks.OnChange,
            Context = ContextOf(request),
            BorrowFile = Text(request.BorrowFile),
            User = Text(request.User),
            Project = Text(request.Project),
            Label = Text(request.Label),
        };
    }

    /// <summary>Hands the context of a request over to the seat that was granted for it.</summary>
    public SeatHandle HandleOf(nint seat, Native.Request request)
    {
        contexts.Remove(request.Context);
        return new SeatHandle(seat, request.Context);
    }

    /// <summary>The context by which <see cref="Callbacks"/> finds an object during this call.</summary>
    public nint ContextOf(object target)
    {
        var context = Callbacks.Register(target);
        contexts.Add(context);
        return context;
    }

    public nint Text(string? text)
    {
        if (text is null)
        {
            return 0;
        }
        if (text.Contains('\0'))
        {
            throw new ArgumentException("A text must not contain a zero character.");
        }
        var bytes = Encoding.UTF8.GetBytes(text + '\0');
        var copy = Marshal.AllocCoTaskMem(bytes.Length);
        texts.Add(copy);
        Marshal.Copy(bytes, 0, copy, bytes.Length);
        return copy;
    }

    public void Dispose()
    {
        texts.ForEach(Marshal.FreeCoTaskMem);
        contexts.ForEach(Callbacks.Unregister);
    }

    private nint Lines(IReadOnlyList<string> lines) => lines.Count == 0 ? 0 : Text(string.Join("\n", lines));
}
