/// The forms' part of the stylesheet.
enum FormStyle {
    static let css: String = """
        :root { --fault: #b3261e }
        @media screen and (prefers-color-scheme: dark) { :root { --fault: #ffb4ab } }
        #form { background: none; padding: 0; max-width: 44rem }
        #form div:not(.buttons) { display: block }
        #form fieldset { border: 0; padding: 0; margin: 0; min-width: 0 }
        #form .question { margin: 1.5rem 0 }
        #form .question .question { margin: .75rem 0 }
        #form legend, .question > label { display: block; padding: 0; font-weight: 600; overflow-wrap: anywhere }
        .notes p { margin: .1rem 0 .35rem }
        #form input[type=text], #form select, #form textarea { width: 100% }
        #form input.brief { max-width: 12rem } #form select { max-width: 22rem; margin: 0 .5rem .5rem 0 }
        #form textarea { font: inherit; padding: .4rem .5rem; color: inherit; background: var(--back);
          border: 1px solid var(--soft); border-radius: .3rem; resize: vertical }
        .choice { display: flex; gap: .6rem; padding: .3rem 0; overflow-wrap: anywhere; break-inside: avoid }
        .choice input { flex: none; width: 1.5rem; height: 1.5rem; margin: 0; accent-color: var(--link) }
        .many { columns: 18rem }
        #form .condition { margin: .75rem 0; padding: .1rem 1rem .75rem; background: var(--mark); border-radius: .4rem }
        #form .faulty { border-left: .25rem solid var(--fault); padding-left: .75rem }
        .fault, .faults a { color: var(--fault); font-weight: 600 }
        .faults { border: .25rem solid var(--fault); padding: .5rem 1rem; margin: 1rem 0; max-width: 44rem;
          overflow-wrap: anywhere }
        .faults h2, .faults ul, .faults li { margin: .35rem 0 }
        .effect { font-size: 1.2rem; margin: 1rem 0 }
        .outcome ul { margin: 0 } .outcome li + li { margin-top: .35rem }
        """
}
