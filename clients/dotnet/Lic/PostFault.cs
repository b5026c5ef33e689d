using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;

namespace Lic;

/// <summary>The lic_post_fault of lic.h.</summary>
internal enum PostFault
{
    Other = 0,
    Refused = 1,
    Broken = 2,
    Certificate = 3,
}

internal static class PostFaults
{
    /// <summary>The innermost exception that shows a kind decides.</summary>
    public static PostFault Of(Exception exception)
    {
        var inner = exception.InnerException is { } cause ? Of(cause) : PostFault.Other;
        return inner != PostFault.Other ? inner : OfOwnType(exception);
    }

    private static PostFault OfOwnType(Exception exception) => exception switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } => PostFault.Refused,
        SocketException { SocketErrorCode: SocketError.ConnectionReset } => PostFault.Broken,
        AuthenticationException => PostFault.Certificate,
        IOException => PostFault.Broken,
        // .NET Framework reports these two without an inner exception.
        WebException { Status: WebExceptionStatus.TrustFailure } => PostFault.Certificate,
        WebException { Status: WebExceptionStatus.ConnectionClosed } => PostFault.Broken,
        _ => PostFault.Other,
    };
}
