// The name and the mark: three steps, for standby, learner and voter.
export function Brand() {
  return (
    <div class="brand">
      <svg viewBox="0 0 32 32" aria-hidden="true">
        <rect width="32" height="32" rx="8" fill="#5646d8" />
        <path d="M7 24v-5h6v-5h6V9h6v15z" fill="#fff" />
      </svg>
      Understudy
    </div>
  );
}
