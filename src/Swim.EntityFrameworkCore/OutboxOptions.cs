namespace Swim.EntityFrameworkCore;

/// <summary>How the outbox of one kind of context is relayed. Manual: docs/guide/outbox.md.</summary>
public sealed class OutboxOptions
{
    /// <summary>
    /// How often each database is asked for rows that another process has left. A commit in this process wakes the relay at once. From
    /// 100 ms to 5 minutes; default 1 s.
    /// </summary>
    public TimeSpan PollInterval
    {
        get;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.FromMilliseconds(100), nameof(PollInterval));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, TimeSpan.FromMinutes(5), nameof(PollInterval));
            field = value;
        }
    } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Whether the relay writes a short-lived row named <c>swim:announcement</c> after its start, by which two clusters with one name and
    /// environment notice each other. By default it does so in an application that is a node, but not in a test cluster.
    /// </summary>
    public bool? AnnouncesCluster { get; set; }

    /// <summary>
    /// Whether the relay adopts abandoned rows from a program that never reached a node and had another environment or cluster name, such
    /// as an import tool. It never does so after it has seen another cluster use the database. The default is true.
    /// </summary>
    public bool AdoptsUnassignedRows { get; set; } = true;

    /// <summary>
    /// Gets or sets a value indicating whether <c>Enqueue</c> throws if an argument contains an entity with any member that the database
    /// has yet to generate. By default it logs warning 2034, because the handler may never read that member.
    /// </summary>
    public bool RejectsUnsavedMembers { get; set; }

    internal Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>>? ListTenants { get; private set; }

    internal Action<IServiceProvider, string>? SelectTenant { get; private set; }

    /// <summary>Relays one database for each tenant, in place of the context's default database.</summary>
    /// <param name="list">Gives the names of all tenants. It is asked every 30 s, and after a commit to an unknown database.</param>
    /// <param name="select">Prepares a new scope so that its context uses the database of that tenant.</param>
    public void UseTenants(
        Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>> list, Action<IServiceProvider, string> select)
    {
        ArgumentNullException.ThrowIfNull(list);
        ArgumentNullException.ThrowIfNull(select);
        ListTenants = list;
        SelectTenant = select;
    }
}
