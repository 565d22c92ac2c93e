namespace Swim.Client;

/// <summary>
/// Stores the member list through which an application's nodes discover each other, such as in a database table. There is one list, stored
/// as text, for each scope: a combination of deployment, cluster name and environment. Swim.EntityFrameworkCore implements this interface,
/// and Swim.Node uses it.
/// </summary>
internal interface IMemberStore
{
    /// <summary>Gets the name that the application has given its deployment.</summary>
    string Name { get; }

    /// <summary>Gets a sentence that tells the operator what to check if the store fails.</summary>
    string Advice { get; }

    /// <summary>Reads the list of a scope. Returns null if none is stored.</summary>
    Task<StoredMembers?> ReadAsync(string scope, CancellationToken cancel);

    /// <summary>Replaces the list that was <paramref name="expected"/>. Returns false if another node has written it since.</summary>
    Task<bool> TryWriteAsync(string scope, StoredMembers? expected, string text, CancellationToken cancel);
}

/// <summary>Holds a stored member list and its version, for optimistic concurrency. Each write generates a new version.</summary>
internal sealed record StoredMembers(Guid Version, string Text);
