namespace Swim.EntityFrameworkCore;

/// <summary>Specifies the outbox options for one type of database context.</summary>
/// <remarks>The relay is the background service that sends committed outbox rows to Swim. See docs/guide/outbox.md.</remarks>
public sealed class OutboxOptions
{
    /// <summary>
    /// Gets or sets the interval at which the relay polls each database for rows that other processes left, from 100 milliseconds to 5
    /// minutes. The default is 1 second.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is less than 100 milliseconds or more than 5 minutes.</exception>
    /// <remarks>A commit in this process wakes the relay immediately, regardless of this interval.</remarks>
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
    /// Gets or sets a value indicating whether the relay takes over abandoned rows that aren't assigned to a cluster. The default is
    /// <see langword="true"/>.
    /// </summary>
    /// <remarks>
    /// Such rows come from a program, such as an import tool, that never reached a node and had a different environment or cluster name.
    /// The relay doesn't take them after it has seen another cluster use the database. Set this option to <see langword="false"/> if
    /// several clusters share the database.
    /// </remarks>
    public bool AdoptsUnassignedRows { get; set; } = true;

    /// <summary>
    /// Gets or sets whether the relay announces its cluster in the outbox table. By default, it does so in an application that hosts a
    /// node, except in a test cluster.
    /// </summary>
    internal bool? AnnouncesCluster { get; set; }

    internal Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>>? ListTenants { get; private set; }

    internal Action<IServiceProvider, string>? SelectTenant { get; private set; }

    /// <summary>Configures the relay to read a separate database for each tenant, instead of the context's default database.</summary>
    /// <param name="list">
    /// A callback that returns the names of all tenants. It is called every 30 seconds, and after a commit to an unknown database.
    /// </param>
    /// <param name="select">
    /// A callback that configures a new service scope so that its context connects to the specified tenant's database.
    /// </param>
    /// <example>
    /// <code>
    /// builder.Services.AddSwimNode().AddOutbox&lt;ShopDb&gt;(o => o.UseTenants(
    ///     (provider, cancel) => provider.GetRequiredService&lt;ITenantStore&gt;().ListAsync(cancel),
    ///     (provider, tenant) => provider.GetRequiredService&lt;CurrentTenant&gt;().Name = tenant));
    /// </code>
    /// </example>
    public void UseTenants(
        Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>> list, Action<IServiceProvider, string> select)
    {
        ArgumentNullException.ThrowIfNull(list);
        ArgumentNullException.ThrowIfNull(select);
        ListTenants = list;
        SelectTenant = select;
    }
}
