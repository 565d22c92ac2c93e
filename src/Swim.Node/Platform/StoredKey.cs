using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Swim.Node.Platform;

/// <summary>
/// Moves a certificate's private key into the operating system's key store, because TLS on Windows and macOS can't sign with a key that is
/// only in memory.
/// </summary>
internal static class StoredKey
{
    /// <summary>
    /// Takes ownership of a certificate, and returns a copy whose key is in the store. Disposing of the copy removes the key again.
    /// </summary>
    public static X509Certificate2 Reload(X509Certificate2 certificate)
    {
        using (certificate)
        {
            var password = RandomNumberGenerator.GetHexString(32);
            try
            {
                return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12, password), password);
            }
            catch (CryptographicException error)
            {
                var advice = OperatingSystem.IsWindows()
                    ? "On IIS, enable Load User Profile for the application pool. On Azure App Service, set WEBSITE_LOAD_USER_PROFILE=1."
                    : "Check that this user can create a keychain in the temporary directory.";
                throw new IOException($"TLS can't use the user's key store: {error.Message.TrimEnd('.')}. {advice}", error);
            }
        }
    }
}
