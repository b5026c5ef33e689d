using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Runtime.InteropServices;
using System.Text;

namespace Lic;

/// <summary>The function of lic.h that finds a proxy. It asks for that of the program's HTTP clients.</summary>
internal static class SystemProxy
{
    /// <summary>The system may search the network for a script, and a call of the product waits meanwhile.</summary>
    private const int WaitMs = 2000;

    private static readonly ConcurrentDictionary<Uri, ICredentials?> Named = new();

    /// <summary>An exception that reached the C library would end the program.</summary>
    public static void Find(nint url, nint proxy)
    {
        Unloading.EnterCallback();
        try
        {
            var target = new Uri(Native.TextAt(url) ?? "");
            var search = Task.Factory.StartNew(
                () => UrlFor(target),
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default);
            var bytes = Encoding.UTF8.GetBytes((search.Wait(WaitMs) ? search.Result : "") + '\0');
            if (bytes.Length <= Native.ProxySize)
            {
                Marshal.Copy(bytes, 0, proxy, bytes.Length);
            }
        }
        catch (Exception exception)
        {
            // Its message may have a password.
            var kind = exception.GetBaseException().GetType();
            Trace.TraceError($"The license client can't find the system's proxy: {kind}");
        }
        finally
        {
            Unloading.LeaveCallback();
        }
    }

    /// <summary>What the system offers a proxy that it has named, such as the user's Windows login.</summary>
    public static ICredentials? CredentialsOf(Uri proxy) => Named.TryGetValue(proxy, out var found) ? found : null;

    private static string UrlFor(Uri target)
    {
#if NET
        var system = HttpClient.DefaultProxy;
#else
        var system = WebRequest.DefaultWebProxy;
#endif
        // .NET Framework returns the target itself if there is no proxy.
        if (system is null || system.IsBypassed(target) || system.GetProxy(target) is not { Scheme: "http" } proxy ||
            proxy == target)
        {
            return "";
        }
        var address = $"{proxy.Host}:{proxy.Port}";
        Named[new($"http://{address}")] = system.Credentials;
        if (system.Credentials?.GetCredential(proxy, "Basic") is not { UserName.Length: > 0 } login)
        {
            return proxy.UserInfo.Length == 0 ? $"http://{address}" : $"http://{proxy.UserInfo}@{address}";
        }
        var user = string.IsNullOrEmpty(login.Domain) ? login.UserName : $"{login.Domain}\\{login.UserName}";
        return $"http://{Uri.EscapeDataString(user)}:{Uri.EscapeDataString(login.Password)}@{address}";
    }
}
