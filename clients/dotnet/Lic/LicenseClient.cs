using System.Text;

namespace Lic;

/// <summary>
/// A session at the license servers, for any number of threads. Its methods throw <see cref="LicenseException"/>, and
/// <see cref="OperationCanceledException"/> for their token.
/// </summary>
public sealed unsafe class LicenseClient : IDisposable
{
    private readonly ClientHandle handle;

    /// <summary>A handle is released only after its last call, so disposal has to end the calls that wait.</summary>
    private readonly CancellationTokenSource closing = new();

    private int isDisposed;

    /// <summary>Makes a client, which connects at its first call.</summary>
    public LicenseClient(LicenseOptions options)
    {
        _ = options ?? throw new ArgumentNullException(nameof(options));
        using var call = new NativeCall();
        var native = call.OptionsOf(options);
        Native.Error error;
        Native.Check(Native.lic_open(&native, out handle, &error), &error);
        Unloading.Add(handle);
    }

    private delegate int Function(Native.Request* requests, nint* seats, Native.Error* error);

    private delegate int Cancellable(NativeCall call, CancellerHandle canceller, Native.Error* error);

    internal ClientHandle Handle => handle;

    /// <summary>Waits until the client is available, without taking a seat. It throws what a checkout would.</summary>
    public void Connect(CancellationToken cancellation = default) =>
        Call((_, canceller, error) => Native.lic_connect(handle, canceller, error), cancellation);

    /// <summary>Like <see cref="Connect"/>, on a thread of its own.</summary>
    public Task ConnectAsync(CancellationToken cancellation = default) =>
        Task.Factory.StartNew(
            () => Connect(cancellation),
            cancellation,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

    /// <summary>
    /// The health at this moment, for a readiness probe. It returns immediately, and never throws. From the first call
    /// on, even an idle client stays connected.
    /// </summary>
    public Health Health()
    {
        var server = stackalloc byte[Native.NameSize];
        Native.Error error;
        try
        {
            var state = isDisposed == 0 ? Native.lic_health(handle, server, &error) : HealthState.Closed;
            var hasLeader = state == HealthState.Available && server[0] != 0;
            var failure = state == HealthState.Unavailable ? Native.ExceptionOf(&error) : null;
            return new(state, hasLeader ? Native.TextAt((nint)server) : null, failure);
        }
        catch (ObjectDisposedException)
        {
            return new(HealthState.Closed, null, null);
        }
    }

    /// <summary>Takes seats, and blocks until they are granted or denied.</summary>
    public Seat Checkout(SeatRequest request, CancellationToken cancellation = default) =>
        Call([request], (native, seat, error) => Native.lic_checkout(handle, native, seat, error), cancellation)[0];

    /// <summary>Like <see cref="Checkout"/>, on a thread of its own, since a wait may take hours.</summary>
    public Task<Seat> CheckoutAsync(SeatRequest request, CancellationToken cancellation = default) =>
        Task.Factory.StartNew(
            () => Checkout(request, cancellation),
            cancellation,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);

    /// <summary>
    /// Takes seats of several features, all or none. Dispose of each. The first request's user, project and label apply
    /// to all.
    /// </summary>
    public IReadOnlyList<Seat> CheckoutAll(IEnumerable<SeatRequest> requests, CancellationToken cancellation = default)
    {
        SeatRequest[] all = [.. requests];
        return Call(
            all,
            (native, seats, error) => Native.lic_checkout_all(handle, native, all.Length, seats, error),
            cancellation);
    }

    /// <summary>Uses up units of a metered feature, exactly once.</summary>
    public Consumption Consume(SeatRequest request, CancellationToken cancellation = default)
    {
        var result = new Consumption(0, 0, null);
        int Run(Native.Request* native, nint* _, Native.Error* error)
        {
            var used = new Native.Consumption { Size = sizeof(Native.Consumption) };
            var status = Native.lic_consume(handle, native, &used, error);
            result = new Consumption(used.Count, used.Left, Native.TimeOf(used.ResetsAtMs));
            return status;
        }
        Call([request], Run, cancellation);
        return result;
    }

    /// <summary>Borrows seats into <see cref="SeatRequest.BorrowFile"/>. The borrow outlives the result.</summary>
    public Seat Borrow(SeatRequest request, TimeSpan duration, CancellationToken cancellation = default)
    {
        int Run(Native.Request* native, nint* seat, Native.Error* error)
        {
            native->BorrowMs = (long)duration.TotalMilliseconds;
            return Native.lic_borrow(handle, native, seat, error);
        }
        return Call([request], Run, cancellation)[0];
    }

    /// <summary>Holds the seats in <see cref="SeatRequest.BorrowFile"/>, without a server.</summary>
    public Seat OpenBorrow(SeatRequest request) =>
        Call([request], (native, seat, error) => Native.lic_open_borrow(handle, native, seat, error), default)[0];

    /// <summary>Returns a borrow before it expires, and removes its file.</summary>
    public void ReturnBorrow(string file)
    {
        using var call = new NativeCall();
        Native.Error error;
        Native.Check(Native.lic_return_borrow(handle, call.Text(file), &error), &error);
    }

    /// <summary>Shows a borrow to servers that may have forgotten it in a recovery.</summary>
    public void PresentBorrow(string file)
    {
        using var call = new NativeCall();
        Native.Error error;
        Native.Check(Native.lic_present_borrow(handle, call.Text(file), &error), &error);
    }

    /// <summary>The licensed features, for an About box. It takes no seat and starts no trial.</summary>
    public IReadOnlyList<LicensedFeature> Features()
    {
        List<LicensedFeature> features = [];
        using var call = new NativeCall();
        Native.Error error;
        Native.Check(Native.lic_list_features(handle, Callbacks.OnFeature, call.ContextOf(features), &error), &error);
        return features;
    }

    /// <summary>
    /// Verifies the licenses in a text, such as a mail, and saves them where products find them from their next call
    /// on. It needs <see cref="LicenseOptions.LocalLicenses"/>, and returns the first license's path.
    /// </summary>
    public string Install(string text) =>
        Install(Encoding.UTF8.GetBytes(text ?? throw new ArgumentNullException(nameof(text))));

    /// <summary>Like <see cref="Install(string)"/>, for the bytes of a file in UTF-8, UTF-16 or Windows-1252.</summary>
    public string Install(byte[] bytes)
    {
        _ = bytes ?? throw new ArgumentNullException(nameof(bytes));
        var path = stackalloc byte[Native.PathSize];
        Native.Error error;
        fixed (byte* text = bytes)
        {
            Native.Check(Native.lic_install(handle, text, bytes.Length, path, &error), &error);
        }
        return Native.TextAt((nint)path) ?? "";
    }

    /// <summary>
    /// Takes one of the key's places for this machine, and saves its license for the next checkout. It needs
    /// <see cref="LicenseOptions.Activation"/>, and blocks for up to 30 s.
    /// </summary>
    public Activation Activate(string key, CancellationToken cancellation = default)
    {
        _ = key ?? throw new ArgumentNullException(nameof(key));
        List<Activation> list = [];
        int Run(NativeCall call, CancellerHandle canceller, Native.Error* error) =>
            Native.lic_activate(handle, call.Text(key), canceller, Callbacks.OnActivation, call.ContextOf(list), error);
        Call(Run, cancellation);
        return list[0];
    }

    /// <summary>This machine's activations, by license id. It needs no network.</summary>
    public IReadOnlyList<Activation> Activations()
    {
        List<Activation> list = [];
        using var call = new NativeCall();
        Native.Error error;
        Native.Check(Native.lic_list_activations(handle, Callbacks.OnActivation, call.ContextOf(list), &error), &error);
        return list;
    }

    /// <summary>Fetches a new license for each activation. The client also does that automatically.</summary>
    public IReadOnlyList<Activation> Refresh(CancellationToken cancellation = default)
    {
        Call((_, canceller, error) => Native.lic_refresh(handle, canceller, error), cancellation);
        return Activations();
    }

    /// <summary>
    /// Releases the activation with this license id, or else with this feature, which only this product should use.
    /// Without either, it fails with <c>ACTIVATION_AMBIGUOUS</c>.
    /// </summary>
    public void Deactivate(string? licenseId = null, CancellationToken cancellation = default) => Call(
        (call, canceller, error) => Native.lic_deactivate(handle, call.Text(licenseId), canceller, error),
        cancellation);

    /// <summary>
    /// The text that a user without a network exchanges on the service's page. The license that comes back goes to
    /// <see cref="Install(string)"/>.
    /// </summary>
    public string ActivationRequest(string key)
    {
        _ = key ?? throw new ArgumentNullException(nameof(key));
        using var call = new NativeCall();
        var text = stackalloc byte[Native.ActivationRequestSize];
        Native.Error error;
        Native.Check(Native.lic_activation_request(handle, call.Text(key), text, &error), &error);
        return Native.TextAt((nint)text) ?? "";
    }

    /// <summary>This machine's host id, which the vendor needs for a single seat.</summary>
    public static string HostId()
    {
        var id = stackalloc byte[Native.HostIdSize];
        Native.Error error;
        Native.Check(Native.lic_host_id(id, &error), &error);
        return Native.TextAt((nint)id) ?? "";
    }

    /// <summary>Cancels the pending checkouts, and gives all seats back.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref isDisposed, 1) == 0)
        {
            closing.Cancel();
            closing.Dispose();
            handle.Dispose();
        }
    }

    /// <summary>Calls a function that takes requests, and returns the seats that it has granted.</summary>
    private List<Seat> Call(SeatRequest[] requests, Function function, CancellationToken cancellation)
    {
        List<Seat> result = [];
        int Run(NativeCall call, CancellerHandle canceller, Native.Error* error)
        {
            var natives = Array.ConvertAll(requests, request => call.RequestOf(request, canceller));
            var seats = new nint[requests.Length];
            Seat SeatAt(nint seat, int at) => new(this, call.HandleOf(seat, natives[at]));
            fixed (Native.Request* first = natives)
            fixed (nint* granted = seats)
            {
                var status = function(first, granted, error);
                result.AddRange(seats.Where(seat => seat != 0).Select(SeatAt));
                return status;
            }
        }
        Call(Run, cancellation);
        return result;
    }

    /// <summary>Calls a function that the token, disposal and unloading cancel.</summary>
    private void Call(Cancellable function, CancellationToken cancellation)
    {
        if (isDisposed != 0)
        {
            throw new ObjectDisposedException(GetType().FullName);
        }
        using var canceller = Native.lic_canceller_new(handle);
        using var onCancel = cancellation.Register(() => Native.lic_cancel(canceller));
        using var onClose = closing.Token.Register(() => Native.lic_cancel(canceller));
        using var onUnload = Unloading.Token.Register(() => Native.lic_cancel(canceller));
        using var call = new NativeCall();
        Native.Error error;
        Native.Check(function(call, canceller, &error), &error, cancellation);
    }
}
