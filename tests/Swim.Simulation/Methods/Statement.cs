namespace Swim.Simulation.Methods;

/// <summary>A part of a generated workflow method.</summary>
internal enum Statement
{
    /// <summary>Calls a step, and then charges with its result and the time. The charge has an undo.</summary>
    Charge,

    /// <summary>Races a slow charge against a timer, and gives up the loser.</summary>
    Race,

    /// <summary>Races a charge against a timer, and neither cancels the loser nor looks at it again.</summary>
    OpenRace,

    /// <summary>Starts a charge, and never awaits it.</summary>
    Abandon,

    /// <summary>Calls an <c>at_most_once</c> step, and catches its failure.</summary>
    Ship,

    /// <summary>Starts several steps together, and awaits all.</summary>
    FanOut,

    /// <summary>Makes the same call twice.</summary>
    Repeat,

    /// <summary>Waits for an event or its timeout.</summary>
    Listen,

    /// <summary>Races a wait for an event against a step, and gives up the loser.</summary>
    ListenBriefly,

    /// <summary>Waits for an event without a timeout.</summary>
    AwaitApproval,
    /// <summary>Receives events until a fixed deadline, and is busy for a while after each.</summary>
    Auction,

    /// <summary>Is busy, and then receives events until they lose against one timer, whose deadline may already have passed.</summary>
    LateRace,

    /// <summary>Waits for an event or its timeout, and discards the event.</summary>
    Discard,

    /// <summary>Polls until no event is left.</summary>
    Drain,

    Sleep,

    /// <summary>Calls a step that fails, and catches that.</summary>
    Catch,

    /// <summary>Starts a step, and cancels it in the same decision.</summary>
    Retract,

    /// <summary>Throws, until a corrected deployment arrives.</summary>
    Throw,

    /// <summary>Fails the run.</summary>
    Reject,

    /// <summary>Calls a step that fails until somebody retries the run, and fails with it.</summary>
    Stumble,

    /// <summary>Calls a flow that charges and works, and catches its failure. The call may have an undo.</summary>
    Flow,

    /// <summary>Calls a flow whose handlers ignore their tokens, with an undo.</summary>
    UndoableFlow,

    /// <summary>Calls a flow that fails until somebody retries the run, and fails with it.</summary>
    StumblingFlow,

    /// <summary>Races a flow against a timer, and gives up the loser.</summary>
    RacedFlow,

    /// <summary>Runs the statements up to the matching <see cref="Back"/> as a child method, and fails with it.</summary>
    Child,

    /// <summary>As <see cref="Child"/>, with an undo of the call.</summary>
    UndoableChild,

    /// <summary>As <see cref="Child"/>, but catches the failure. The call may have an undo and a timeout.</summary>
    CaughtChild,

    /// <summary>Races a child method against a timer, and gives up the loser.</summary>
    RacedChild,

    /// <summary>Ends the statements of a child.</summary>
    Back,
}
