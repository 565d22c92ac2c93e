namespace Swim.Core.Contract.Journals;

/// <summary>
/// Reports that some runs of workflow methods need an operator. The text counts them, and describes one with its cause and remedy.
/// </summary>
internal sealed record MethodTrouble(string Text) : Notice;
