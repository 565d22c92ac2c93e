using Swim.Core.Contract;

namespace Swim.Core.Api;

/// <summary>A submission that hasn't been answered yet, with all that <c>SubmissionServer</c> needs to serve it again.</summary>
/// <param name="Caller">Where the reply goes.</param>
/// <param name="Command">The command as it was received. What a key's rule adds to it depends on the state, which may change.</param>
/// <param name="IsAdmitted">True once the namespace's limits have admitted the workflow, which they must count only once.</param>
internal readonly record struct PendingSubmission(CommandOrigin Caller, SubmitCommand Command, bool IsAdmitted = false)
{
    /// <summary>The rejection that the namespace would have given to new work when it admitted this workflow, or null.</summary>
    public Refused? NamespaceRejection { get; init; }

    /// <summary>True if an owner of the submission's sender has confirmed that the sender is running.</summary>
    public bool IsSenderConfirmed { get; init; }

    /// <summary>For a continuation, whether its key was cancelled after its call. It is null until the key's owners answer.</summary>
    public bool? IsKeyCancelled { get; init; }
}
