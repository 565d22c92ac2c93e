namespace Swim.EntityFrameworkCore;

/// <summary>The members of one cluster, for instances that look for it. Running members write a deleted row again.</summary>
public class SwimMembersRow
{
    /// <summary>A hash of <see cref="Scope"/>, so that no collation takes two scopes for one.</summary>
    public Guid Id { get; set; }

    /// <summary>The name given to <c>DiscoverThrough</c>, the cluster's name and the host's environment, joined by slashes.</summary>
    public string Scope { get; set; } = "";

    /// <summary>Changes with each write.</summary>
    public Guid Version { get; set; }

    /// <summary>The members and their addresses, as JSON.</summary>
    public string Members { get; set; } = "";
}
