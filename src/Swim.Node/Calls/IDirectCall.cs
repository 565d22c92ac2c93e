namespace Swim.Node.Calls;

/// <summary>A call within the process that has no HTTP request. Its token ends with its deadline and with the node.</summary>
internal interface IDirectCall
{
    (string Parent, string State) Trace { get; }
}
