using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Swim.Core.Primitives;

/// <summary>
/// Identifies a workflow. <paramref name="Place"/> is the placement hash, which selects the workflow's bucket. It is derived from the
/// namespace and the idempotency key, or is random. <paramref name="Content"/> is a hash of the canonical definition and input. An ID is
/// written as 32 hexadecimal digits.
/// </summary>
internal readonly record struct WorkflowId(ulong Place, ulong Content) : IComparable<WorkflowId>
{
    // The instance is reused, because creating one takes longer than hashing a small document.
    [ThreadStatic]
    private static IncrementalHash? _hash;

    /// <summary>The ID under which a proposal is stored again if a deleted job turns out to have its ID. It is its own inverse.</summary>
    public WorkflowId Spare => this with { Content = ~Content };

    /// <summary>Creates the ID of a submission without a key, using <paramref name="random"/> as its placement hash.</summary>
    public static WorkflowId FromRandom(ulong random, ReadOnlySpan<byte> definition, ReadOnlySpan<byte> input) =>
        FromHashed(random, definition, HashedFormOf(input));

    /// <summary>Creates the ID of a submission with a key. Every node computes the same ID.</summary>
    public static WorkflowId FromKey(string @namespace, string key, ReadOnlySpan<byte> definition, ReadOnlySpan<byte> input) =>
        FromHashed(PlaceOf(@namespace, key), definition, HashedFormOf(input));

    /// <summary>Creates the ID of a submission whose input is already in the form of <see cref="JsonRewriter.Hashed"/>.</summary>
    public static WorkflowId FromHashed(ulong place, ReadOnlySpan<byte> definition, ReadOnlySpan<byte> input) =>
        new(place, ContentOf(definition, input));

    /// <summary>Returns the placement hash for a namespace and an idempotency key.</summary>
    public static ulong PlaceOf(string @namespace, string key) => StableHash.Of($"{@namespace.Length}:{@namespace}:{key}");

    /// <summary>Parses the form that <see cref="ToString"/> returns.</summary>
    public static bool TryParse(string? text, out WorkflowId id)
    {
        id = default;
        if (text is not { Length: 32 }) return false;
        if (!TryParseHex(text.AsSpan(0, 16), out var place) || !TryParseHex(text.AsSpan(16), out var content)) return false;
        id = new WorkflowId(place, content);
        return true;
    }

    /// <summary>Orders by placement hash, and then by content hash.</summary>
    public int CompareTo(WorkflowId other)
    {
        var byPlace = Place.CompareTo(other.Place);
        return byPlace != 0 ? byPlace : Content.CompareTo(other.Content);
    }

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <(WorkflowId left, WorkflowId right) => left.CompareTo(right) < 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >(WorkflowId left, WorkflowId right) => left.CompareTo(right) > 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator <=(WorkflowId left, WorkflowId right) => left.CompareTo(right) <= 0;

    /// <summary>Orders as <see cref="CompareTo"/>.</summary>
    public static bool operator >=(WorkflowId left, WorkflowId right) => left.CompareTo(right) >= 0;

    /// <inheritdoc/>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Place:x16}{Content:x16}");

    private static bool TryParseHex(ReadOnlySpan<char> digits, out ulong value) =>
        ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);

    // An input is stored as it was sent, but its spelling must not affect the ID.
    private static ReadOnlySpan<byte> HashedFormOf(ReadOnlySpan<byte> input) =>
        JsonRewriter.Hashed(input, out _) is { IsEmpty: false } hashed ? hashed.Span : HashedJson.Of(input);

    // The hash is cryptographic, because it decides whether two submissions with the same key are the same.
    private static ulong ContentOf(ReadOnlySpan<byte> definition, ReadOnlySpan<byte> input)
    {
        definition = HashedJson.Of(definition);
        var length = Encoding.ASCII.GetBytes(definition.Length.ToString(CultureInfo.InvariantCulture) + ":");
        var hash = _hash ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(length);
        hash.AppendData(definition);
        hash.AppendData(input);
        return System.Buffers.Binary.BinaryPrimitives.ReadUInt64BigEndian(hash.GetHashAndReset());
    }
}
