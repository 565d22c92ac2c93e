namespace Swim.Cli.Output;

/// <summary>Abbreviates IDs for text output.</summary>
public static class ShortId
{
    private const int WorkflowDigits = 12;
    private const int NodeDigits = 8;

    /// <summary>Returns the first digits of a workflow ID. Every command accepts such a prefix in place of the full ID.</summary>
    public static string OfWorkflow(string id) => Printable.Line(id.Length > WorkflowDigits ? id[..WorkflowDigits] : id);

    /// <summary>Returns the first digits of a node ID.</summary>
    public static string OfNode(string id) => Printable.Line(id.Length > NodeDigits ? id[..NodeDigits] : id);
}
