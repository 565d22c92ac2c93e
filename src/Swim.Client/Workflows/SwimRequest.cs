using Swim.Client.Flows;

namespace Swim.Client.Workflows;

/// <summary>Defines the name, payload type and reply type of a request. A request is a signal whose sender waits for a reply.</summary>
/// <typeparam name="TPayload">The type of the request's payload.</typeparam>
/// <typeparam name="TReply">The type of the reply.</typeparam>
/// <remarks>Requests and signals share their names, so give each a different one. See docs/guide/entities.md.</remarks>
/// <example>
/// <code>
/// var withdraw = new SwimRequest&lt;decimal, bool&gt;("withdraw");
///
/// // In the workflow method:
/// wf.On(withdraw, amount => amount &lt;= 100);
///
/// // In the sender:
/// var run = await swim.FindAsync("account-7");
/// bool accepted = run is not null &amp;&amp; await run.AskAsync(withdraw, 25m);
/// </code>
/// </example>
public sealed class SwimRequest<TPayload, TReply>
{
    /// <summary>Initializes a new instance of the <see cref="SwimRequest{TPayload, TReply}"/> class.</summary>
    /// <param name="name">The request's name. The <c>swim signal</c> command takes the same name.</param>
    /// <exception cref="ArgumentException"><paramref name="name"/> is empty, is white space or contains control characters.</exception>
    public SwimRequest(string name) => Signal = new(name) { DiscardUnreadable = true };

    /// <summary>Gets the request's name.</summary>
    public string Name => Signal.Name;

    internal SwimEvent<TPayload> Signal { get; }

    /// <inheritdoc/>
    public override string ToString() => Name;
}

/// <summary>Defines the name and reply type of a request that has no payload, such as a query.</summary>
/// <typeparam name="TReply">The type of the reply.</typeparam>
/// <seealso cref="SwimRequest{TPayload, TReply}"/>
public sealed class SwimRequest<TReply>
{
    /// <summary>Initializes a new instance of the <see cref="SwimRequest{TReply}"/> class.</summary>
    /// <param name="name">The request's name. The <c>swim signal</c> command takes the same name.</param>
    /// <exception cref="ArgumentException"><paramref name="name"/> is empty, is white space or contains control characters.</exception>
    public SwimRequest(string name) => Signal = new(name);

    /// <summary>Gets the request's name.</summary>
    public string Name => Signal.Name;

    internal SwimEvent<Replay.NoResult> Signal { get; }

    /// <inheritdoc/>
    public override string ToString() => Name;
}
