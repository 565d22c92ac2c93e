namespace Swim.Client;

/// <summary>Keeps the list by which the instances of an application find each other: one text for each scope.</summary>
internal interface IMemberStore
{
    /// <summary>The name that the application has given its deployment.</summary>
    string Name { get; }

    /// <summary>What to check if the store fails, as a sentence.</summary>
    string Advice { get; }

    /// <summary>Null where nothing is stored for that scope.</summary>
    Task<StoredMembers?> ReadAsync(string scope, CancellationToken cancel);

    /// <summary>Replaces what was <paramref name="read"/>. False if somebody else has written since.</summary>
    Task<bool> TryWriteAsync(string scope, StoredMembers? read, string text, CancellationToken cancel);
}

/// <summary>The list as it was read. Each write draws a new version.</summary>
internal sealed record StoredMembers(Guid Version, string Text);
