// Plug-ins that dispose of nothing. Each prints `revoke ID` when it needs a grant to be revoked.
using System.Net;
using System.Net.Sockets;
using Lic;

internal abstract class PlugIn
{
    protected static readonly SeatRequest One = new("one") { Wait = TimeSpan.FromSeconds(30), OnChange = _ => { } };

    private static readonly List<Seat> Kept = [];

    private static LicenseClient Open() => new(new("acme", Environment.GetEnvironmentVariable("LIC_VENDOR_KEY")!)
    {
        LocalLicenses = true,
        Trial = File.ReadAllText("trial.lic"),
        LicenseStore = "größe.store",
    });

    protected static Seat Take(SeatRequest request)
    {
        var seat = Open().Checkout(request);
        Kept.Add(seat);
        return seat;
    }
}

internal sealed class ShowsTheHostId
{
    public ShowsTheHostId()
    {
        try
        {
            Console.WriteLine(LicenseClient.HostId());
        }
        catch (LicenseException error) when (error.Code == "HOST_ID_UNKNOWN")
        {
            Console.WriteLine("unknown");
        }
    }
}

internal sealed class Holds : PlugIn
{
    public Holds() => Console.WriteLine($"holds from {Take(One).Source}");
}

internal sealed class WaitsInTheQueue : PlugIn
{
    public WaitsInTheQueue()
    {
        var queued = new SemaphoreSlim(0);
        Take(One).Client.CheckoutAsync(One with { Wait = TimeSpan.FromHours(1), OnQueued = _ => queued.Release() });
        queued.Wait();
    }
}

internal sealed class StaysInItsCallback : PlugIn
{
    public StaysInItsCallback()
    {
        var called = new SemaphoreSlim(0);
        var other = Take(new("compare"));
        void OnChange(SeatChange change)
        {
            called.Release();
            // The unloading ends the other seat.
            SpinWait.SpinUntil(() => other.State == SeatState.Ended);
            GC.Collect();
            Console.WriteLine("the callback returns");
        }
        var seat = other.Client.Checkout(One with { OnChange = OnChange });
        Console.WriteLine($"revoke {seat.Id}");
        called.Wait();
        GC.KeepAlive(seat);
    }
}

internal sealed class WaitsForTheVendor
{
    public WaitsForTheVendor()
    {
        var service = new TcpListener(IPAddress.Loopback, 0);
        service.Start();
        var options = new LicenseOptions("acme", Environment.GetEnvironmentVariable("LIC_VENDOR_KEY")!);
        var client = new LicenseClient(options with { Activation = $"http://{service.LocalEndpoint}" });
        using var cancellation = new CancellationTokenSource();
        var cancelled = Task.Run(() => client.Activate("KEY", cancellation.Token), cancellation.Token);
        using var first = service.AcceptTcpClient();
        cancellation.Cancel();
        Task.WaitAny(cancelled);
        Console.WriteLine(cancelled.Status);
        Task.Run(() => client.Activate("KEY"));
        Unanswered = service.AcceptTcpClient();
    }

    public static TcpClient? Unanswered { get; private set; }
}

internal sealed class ExitsInItsCallback : PlugIn
{
    public ExitsInItsCallback()
    {
        Console.WriteLine($"revoke {Take(new("spare") { OnChange = _ => Environment.Exit(0) }).Id}");
        Thread.Sleep(Timeout.Infinite);
    }
}
