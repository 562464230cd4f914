using Kho.Diagnostics;

namespace Kho.Transport;

/// <summary>Holds the newest content of the certificate files that fits together. It is thread-safe.</summary>
internal sealed class CertificateFiles(string certificate, string key, string authority)
{
    private readonly object _lock = new();
    private Identity _current = new((PemFile.Read(certificate), PemFile.Read(key), PemFile.Read(authority)));
    private string? _rejection;

    /// <summary>Why the files on the disk are not in use, or null if they are.</summary>
    public string? Fault => _rejection is { } reason ? $"new certificate files are not used: {reason}" : null;

    /// <summary>Reads the files, and returns the identity to use. It is the same object until they change.</summary>
    public Identity Reload()
    {
        lock (_lock)
        {
            try
            {
                var old = _current.Files;
                var files = (Reread(old.Certificate), Reread(old.Key), Reread(old.Authority));
                if (files != old)
                {
                    var next = new Identity(files);
                    next.CheckReplaces(_current);
                    _current = next;
                }
                _rejection = null;
            }
            catch (KhoException error)
            {
                if (_rejection != error.Error.Detail) ClientEvents.Log.CertificateRejected(error.Error.Detail);
                _rejection = error.Error.Detail;
            }
            return _current;
        }
    }

    private static PemFile Reread(PemFile file) => PemFile.Read(file.Path);
}
