using System.Security.Cryptography;
using System.Text;
using Swim.Client;

namespace Swim.Hangfire.Jobs;

/// <summary>
/// Creates job IDs. They are version 8 GUIDs, which no Hangfire storage generates, so an ID tells whether its job can be in the old
/// storage. Imported jobs keep the IDs that they had there.
/// </summary>
internal static class JobIds
{
    private const int Version = 8;

    public static string New() => From(Guid.NewGuid().ToByteArray(bigEndian: true));

    /// <summary>Returns the same ID for the same text.</summary>
    public static string Derive(string text) => From(SHA256.HashData(Encoding.UTF8.GetBytes(text))[..16]);

    /// <summary>Returns the GUID of an ID that this class has created, or null for any other ID.</summary>
    public static Guid? GuidOf(string id) => Guid.TryParseExact(id, "D", out var guid) && guid.Version == Version ? guid : null;

    public static bool IsPossible(string id) => id.Length > 0 && Utf16.IsWellFormed(id) && Submission.FindKeyError(KeyOf(id)) is null;

    public static string KeyOf(string id) => $"hf/{id}";

    /// <summary>Returns a short hash, for names that are too long or contain characters that Swim doesn't allow.</summary>
    public static string HashOf(string name) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, 10);

    private static string From(byte[] bytes)
    {
        bytes[6] = (byte)((bytes[6] & 0x0F) | (Version << 4));
        return new Guid(bytes, bigEndian: true).ToString();
    }
}
