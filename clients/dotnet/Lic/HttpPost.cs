using System.Net;
#if !NET
using System.Net.Http;
#endif
using System.Text;

namespace Lic;

/// <summary>The posting function of lic.h. The C library gives it a thread, and enforces the time limit.</summary>
internal static unsafe class HttpPost
{
    private const int AnswerBytesMax = 4 * 1024 * 1024;
    private const int TargetCharsMax = 200;

    /// <summary>How soon a cancellation is noticed.</summary>
    private const int PollMs = 20;

    private static readonly string UserAgent = $"lic-dotnet/{typeof(HttpPost).Assembly.GetName().Version?.ToString(3)}";

    /// <summary>Returns the HTTP status, or 0. An exception that reached the C library would end the program.</summary>
    public static int Run(nint _, Native.Post* post)
    {
        Unloading.EnterCallback();
        try
        {
            return Send(post);
        }
        catch (Exception exception)
        {
            Fail(post, PostFaults.Of(exception), exception.GetBaseException().Message);
            return 0;
        }
        finally
        {
            Unloading.LeaveCallback();
        }
    }

    private static void Fail(Native.Post* post, PostFault fault, string cause)
    {
        fixed (byte* text = Encoding.UTF8.GetBytes(cause + '\0'))
        {
            Native.lic_post_fail_as(post, fault, text);
        }
    }

    private static void ReportRetryAfter(Native.Post* post, HttpResponseMessage response)
    {
        fixed (byte* text = Encoding.UTF8.GetBytes($"{response.Headers.RetryAfter}\0"))
        {
            Native.lic_post_retry_after(post, text);
        }
    }

#if NET
    private static SocketsHttpHandler NewHandler() => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = false,
        ConnectCallback = Dialer.ConnectAsync,
        // .NET makes the request for a tunnel itself, and some proxies refuse one without this header.
        PlaintextStreamFilter = (context, _) =>
        {
            if (context.InitialRequestMessage.Headers.UserAgent is { Count: 0 } missing)
            {
                missing.ParseAdd(UserAgent);
            }
            return new(context.PlaintextStream);
        },
    };
#else
    private static HttpClientHandler NewHandler() =>
        new() { AllowAutoRedirect = false, UseCookies = false, UseProxy = false };
#endif

    private static int Send(Native.Post* post)
    {
        using var handler = NewHandler();
        if (Native.TextAt(post->Proxy) is { Length: > 0 } proxy)
        {
            handler.UseProxy = true;
            handler.Proxy = ProxyOf(proxy);
        }
        // Disposing of the client cancels its request.
        using var http = new HttpClient(handler) { MaxResponseContentBufferSize = AnswerBytesMax };
        http.DefaultRequestHeaders.ExpectContinue = false;
        http.DefaultRequestHeaders.UserAgent.ParseAdd(UserAgent);
        using var body = new StringContent(Native.TextAt(post->Body) ?? "", Encoding.UTF8, "application/json");
        var pending = http.PostAsync(Native.TextAt(post->Url), body);
        while (Task.WaitAny([pending], PollMs) < 0)
        {
            if (Native.lic_post_is_cancelled(post) != 0)
            {
                return 0;
            }
        }
        using var response = pending.GetAwaiter().GetResult();
        if ((int)response.StatusCode / 100 == 3 && response.Headers.Location is { } location)
        {
            var target = new Uri(new Uri(Native.TextAt(post->Url) ?? ""), location)
                .GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped);
            Fail(post, PostFault.Other, "it redirects to " + string.Concat(target.Take(TargetCharsMax)));
            return (int)response.StatusCode;
        }
        ReportRetryAfter(post, response);
        var answer = response.Content.ReadAsByteArrayAsync().GetAwaiter().GetResult();
        fixed (byte* bytes = answer)
        {
            return Native.lic_post_receive(post, bytes, answer.Length) == 0 ? 0 : (int)response.StatusCode;
        }
    }

    /// <summary>The address has no credentials, since the messages of exceptions repeat it.</summary>
    private static WebProxy ProxyOf(string url)
    {
        const string scheme = "http://";
        var at = url.LastIndexOf('@');
        if (at < 0)
        {
            return new(url) { Credentials = SystemProxy.CredentialsOf(new(url)) };
        }
        var parts = url.Remove(at).Remove(0, scheme.Length).Split([':'], 2).Select(Uri.UnescapeDataString).ToList();
        return new(scheme + url.Remove(0, at + 1))
        {
            Credentials = new NetworkCredential(parts[0], parts.ElementAtOrDefault(1)),
        };
    }
}
