using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Kho.Wire;

namespace Kho.Transport;

/// <summary>Opens connections: TCP, mutual TLS 1.3, the check of the node's identity, and the greeting.</summary>
internal sealed class Dialer(KhoClientOptions options, PoolLag lag)
{
    private static readonly SslApplicationProtocol Protocol = new("kho/1");

    private readonly ReadOnlyMemory<byte> _hello = Request
        .Hello([Frame.Version], Features.All, Limits.FrameBytes, options.ProgramName, options.ProgramVersion)
        .ToFrame(Opcode.Hello, 0);

    /// <summary>The time for one address, from the start of its TCP connection to WELCOME.</summary>
    public TimeSpan ConnectTimeout => options.ConnectTimeout;

    public TimeSpan Stagger => options.Stagger;

    /// <summary>Parses <c>host:port</c> or <c>[::1]:port</c>. Returns null for anything else.</summary>
    public static DnsEndPoint? Parse(string address)
    {
        var colon = address.LastIndexOf(':');
        var host = address[..Math.Max(colon, 0)];
        if (host is ['[', .. var inner, ']']) host = inner;
        else if (host.Contains(':')) return null;
        var hasPort = ushort.TryParse(
            address.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port);
        return hasPort && port > 0 && Uri.CheckHostName(host) != UriHostNameType.Unknown ? new(host, port) : null;
    }

    /// <summary>Returns a connection to the node, <c>host:port</c>, that has done TLS and has sent no HELLO.</summary>
    /// <exception cref="KhoException">TLS has failed. Any other exception is a failure of TCP.</exception>
    public async Task<Connection> ConnectAsync(
        IPEndPoint address, string node, Identity identity, CancellationToken abort)
    {
        // A final dot is for the resolver. No certificate has it.
        var host = Parse(node)!.Host.TrimEnd('.');
        var lagBefore = lag.Total;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(abort);
        timeout.CancelAfter(ConnectTimeout);
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        IDisposable? owned = socket;
        try
        {
            if (address.Address.IsIPv4MappedToIPv6) socket.DualMode = true;
            await socket.ConnectAsync(address, timeout.Token).ConfigureAwait(false);
            Configure(socket);
            var tls = new SslStream(new NetworkStream(socket, ownsSocket: true));
            owned = tls;
            var authority = await AuthenticateAsync(tls, host, identity, timeout.Token).ConfigureAwait(false);
            owned = null;
            return new(tls, options.SilenceTimeout) { Address = node, Identity = identity, Authority = authority };
        }
        catch (Exception error) when (owned is SslStream && error is not KhoException)
        {
            throw Failure(error, identity, timeout.IsCancellationRequested, ConnectTimeout, lagBefore);
        }
        catch (OperationCanceledException)
        {
            var isStarved = lag.Explains(ConnectTimeout, lagBefore);
            throw new TimeoutException(isStarved ? PoolLag.Reason : "no connection in time");
        }
        finally
        {
            owned?.Dispose();
        }
    }

    /// <summary>Exchanges HELLO and WELCOME, and closes the connection if that fails.</summary>
    /// <exception cref="KhoException">Any failure.</exception>
    public async Task GreetAsync(Connection connection, TimeSpan allowed)
    {
        var lagBefore = lag.Total;
        using var timeout = new CancellationTokenSource(Clock.Max(allowed, TimeSpan.Zero));
        try
        {
            await connection.GreetAsync(_hello, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            connection.Close("the greeting has failed");
            if (error is KhoException) throw;
            throw Failure(error, connection.Identity, timeout.IsCancellationRequested, allowed, lagBefore);
        }
    }

    /// <summary>Keepalive stops a firewall from dropping an idle connection, and finds a node that is gone.</summary>
    public static void Configure(Socket socket)
    {
        const int IdleSeconds = 60;
        const int IntervalSeconds = 10;
        const int Probes = 3;
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, IdleSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, IntervalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, Probes);
    }

    /// <summary>Explains a failure of TLS or HELLO. A timeout has an inner <see cref="TimeoutException"/>.</summary>
    private KhoException Failure(Exception error, Identity identity, bool isLate, TimeSpan allowed, TimeSpan lagBefore)
    {
        if (CertificateAlert.Of(error) is { } alert) return Errors.Refused(identity.Files.Certificate.Path, alert);
        if (!isLate) return Errors.Unavailable(error.GetBaseException().Message, Retry.Elsewhere);
        var late = lag.Explains(allowed, lagBefore) ? PoolLag.Reason : "no greeting in time";
        return new(Errors.Unavailable(late, Retry.Elsewhere).Error, new TimeoutException());
    }

    /// <summary>Does the handshake, and returns the thumbprint of the node's authority.</summary>
    private static async Task<string> AuthenticateAsync(
        SslStream tls, string host, Identity identity, CancellationToken cancellation)
    {
        var authority = "";
        string? fault = null;
        var settings = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            EnabledSslProtocols = SslProtocols.Tls13,
            ApplicationProtocols = [Protocol],
            ClientCertificateContext = identity.Context,
            CertificateChainPolicy = identity.ChainPolicy(),
            // A resumed session would keep the certificate from before a renewal.
            AllowTlsResume = false,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                fault = Fault(certificate as X509Certificate2, errors, host, identity);
                if (fault is null) authority = chain!.ChainElements[^1].Certificate.Thumbprint;
                return fault is null;
            },
        };
        try
        {
            await tls.AuthenticateAsClientAsync(settings, cancellation).ConfigureAwait(false);
        }
        catch (AuthenticationException) when (fault is not null)
        {
            throw Errors.Unavailable($"the server's certificate {fault}", Retry.Never);
        }
        if (tls.NegotiatedApplicationProtocol != Protocol) throw new IOException("the server does not speak kho/1");
        return authority;
    }

    private static string? Fault(X509Certificate2? certificate, SslPolicyErrors errors, string host, Identity own)
    {
        if (certificate is null || (errors & ~SslPolicyErrors.RemoteCertificateNameMismatch) != 0)
        {
            return $"is not valid now, or was not issued to a server by an authority in {own.Files.Authority}";
        }
        // The common name is the node's name, which must not pass for a host.
        if (!certificate.MatchesHostname(host, allowCommonName: false)) return $"is not for the host {host}";
        return CertificateName.Of(certificate) is { Role: "node" } name && name.Cluster == own.Name.Cluster
            ? null
            : $"does not belong to a node of cluster {own.Name.Cluster}";
    }
}
