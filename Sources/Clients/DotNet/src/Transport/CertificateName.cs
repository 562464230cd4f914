using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;

namespace Kho.Transport;

/// <summary>The holder of a certificate, from the URI in its alternative names (protocol, section 3).</summary>
internal sealed record CertificateName(string Cluster, string Role, string Agency, string System)
{
    private const string SubjectAlternativeName = "2.5.29.17";
    private static readonly Asn1Tag UriTag = new(TagClass.ContextSpecific, 6);

    /// <summary>Returns null if the certificate names no member or client of a cluster.</summary>
    public static CertificateName? Of(X509Certificate2 certificate)
    {
        if (certificate.Extensions[SubjectAlternativeName] is not { } extension) return null;
        var names = new AsnReader(extension.RawData, AsnEncodingRules.DER).ReadSequence();
        while (names.HasData)
        {
            if (names.PeekTag() != UriTag)
            {
                names.ReadEncodedValue();
            }
            else if (names.ReadCharacterString(UniversalTagNumber.IA5String, UriTag).Split('/')
                is ["kho:", "", var cluster, var role, var agency, var system])
            {
                return new(cluster, role, agency, system);
            }
        }
        return null;
    }

    public override string ToString() => $"kho://{Cluster}/{Role}/{Agency}/{System}";
}
