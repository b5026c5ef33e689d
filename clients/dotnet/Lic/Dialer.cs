#if NET
using System.Net;
using System.Net.Sockets;

namespace Lic;

/// <summary>
/// Connects to the first of a host's addresses that answers (RFC 8305). By itself, .NET tries the next address only
/// after the system has given up on a silent one, which takes longer than a request may.
/// </summary>
internal static class Dialer
{
    private const int NextAddressMs = 250;

    public static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken token)
    {
        var host = context.DnsEndPoint;
        var addresses = await Dns.GetHostAddressesAsync(host.Host, token).ConfigureAwait(false);
        using var race = CancellationTokenSource.CreateLinkedTokenSource(token);
        var attempts = addresses
            .Select((address, index) => AttemptAsync(new(address, host.Port), index * NextAddressMs, race))
            .ToList();
        var all = Task.WhenAll(attempts);
        await ((Task)all).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var streams = attempts.Where(one => one.IsCompletedSuccessfully).Select(one => one.Result).ToList();
        if (streams.Count == 0)
        {
            token.ThrowIfCancellationRequested();
            throw all.Exception?.InnerException ?? new SocketException((int)SocketError.HostNotFound);
        }
        foreach (var late in streams.Skip(1))
        {
            await late.DisposeAsync().ConfigureAwait(false);
        }
        return streams[0];
    }

    /// <summary>An attempt that succeeds ends the race, which cancels the others.</summary>
    private static async Task<Stream> AttemptAsync(IPEndPoint address, int delayMs, CancellationTokenSource race)
    {
        await Task.Delay(delayMs, race.Token).ConfigureAwait(false);
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, race.Token).ConfigureAwait(false);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
        await race.CancelAsync().ConfigureAwait(false);
        return new NetworkStream(socket, ownsSocket: true);
    }
}
#endif
