using System.Collections.Concurrent;
using System.Linq.Expressions;
using System.Reflection;

namespace Swim.Client.Handlers.Lookup;

/// <summary>What a lambda calls, as far as its types tell. There is one object for each type and method.</summary>
internal sealed class HandlerCall
{
    private static readonly ConcurrentDictionary<(Type Type, MethodInfo Method, bool IsStep), HandlerCall> Known = new();

    private HandlerCall(Type type, MethodInfo named, bool isStep)
    {
        Type = type;
        Method = MethodDispatch.On(type, named);
        // A cast to an interface chooses the name that the interface gives.
        var isContract = named.DeclaringType!.IsInterface && TaskMark.IsOn(named);
        var marks = isContract ? TaskMark.AllOf(named.DeclaringType, named) : TaskMark.AllOf(type, Method);
        Mark = TaskMark.Nearest(marks) is [var only] ? only : null;
        // The document of a step names the base of an override that only adds a name, and IDs depend on that.
        var ofBase = marks.FindAll(mark => MethodDispatch.AreSame(mark.Method, named));
        if (isStep && Mark?.Task is not { HasSettings: true } && ofBase is [var inherited]) Mark = inherited;
        BorrowsMark = !isContract && !type.IsInterface && Mark is { IsOnInterface: true };
        if (Mark is null && (marks.Count > 0 || !Method.IsVirtual || Method.IsFinal || type.IsSealed)) throw Unmarked();
        Task = Mark?.MergedWith(TaskMark.AllOf(type, Method));
        Inputs = new HandlerInputs((isContract || named.IsGenericMethod ? named : Method).GetParameters());
    }

    /// <summary>The type of the object that it is called on; for a static method, its class.</summary>
    public Type Type { get; }

    public MethodInfo Method { get; }

    public HandlerInputs Inputs { get; }

    /// <summary>Null where only an implementation or an override can have the mark.</summary>
    public TaskMark? Mark { get; }

    /// <summary>The name and the settings of <see cref="Mark"/>.</summary>
    public SwimTaskAttribute? Task { get; }

    /// <summary>True for the method of a class whose mark is only on an interface.</summary>
    public bool BorrowsMark { get; }

    /// <summary>True if other types have the same mark, because it is inherited or stands in a generic type.</summary>
    public bool SharesMark => Mark?.Method.DeclaringType != Type || Type.IsGenericType;

    /// <exception cref="ArgumentException">The method cannot be a handler.</exception>
    public static HandlerCall Of(MethodCallExpression call, bool isStep = false) => Known.GetOrAdd(
        (call.Object is { } target ? TypeOf(target) : call.Method.DeclaringType!, call.Method, isStep),
        static key => new HandlerCall(key.Type, key.Method, key.IsStep));

    public ArgumentException Unmarked() => new(
        $"{this} needs exactly one [SwimTask]: its name is what a job or a step stores."
        + (Type.IsAbstract ? $" Mark the method in {TypeNames.Of(Type)} itself, and call AddTasks<{TypeNames.Of(Type)}>()." : ""));

    public override string ToString() => TypeNames.Of(Type, Method);

    // A cast to a base type leaves the object what it is.
    private static Type TypeOf(Expression target) =>
        Lambdas.Unwrap(target).Type is var inner && inner.IsAssignableTo(target.Type) ? inner : target.Type;
}

/// <summary>The task that a lambda is stored as.</summary>
/// <param name="Task">Its name and settings.</param>
/// <param name="Inputs">The parameters whose names the arguments get.</param>
/// <param name="IsLocal">True if this program has the handler, and so reads the arguments as every instance does.</param>
internal sealed record HandlerBinding(SwimTaskAttribute Task, HandlerInputs Inputs, bool IsLocal)
{
    public Jobs.JobTemplates Templates { get; } = new();

    /// <summary>Returns itself, or throws an <see cref="ArgumentException"/> if a workflow method stands where a handler is needed.</summary>
    public HandlerBinding AsHandler(string use) => !Task.IsWorkflow
        ? this
        : throw new ArgumentException($"{Task.Name} is a workflow method, and cannot be {use}. Enqueue it from a handler.");
}
